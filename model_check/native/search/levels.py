"""One search, level by level: in memory or on disk, by one thread or more, in one sitting or more.

This module says what is done when. The work is that of :mod:`.rounds`, :mod:`.judge` and
:mod:`.sitting`.
"""

from __future__ import annotations

import weakref
from collections.abc import Callable, Sequence
from dataclasses import replace

from ...backends.interpret import Interpreter
from ...backends.symmetry import Symmetry
from ...explore.claims import Claims
from ...explore.fingerprint import Fingerprint
from ...explore.resources import Resources, processors
from ...explore.search import (
    Limits,
    Path,
    Report,
    Search,
    Stopped,
    Why,
)
from ...explore.system import State
from ..lower.bounds import Bounds
from ..lower.marks import Marks
from ..machine.interface import Meta, Status
from ..machine.machine import Code
from ..program.programs import ProgramCache
from ..program.source import Source
from . import room, rounds, thin
from .ahead import Ahead, forecast, is_large
from .deal import dealt
from .disk import Disk
from .home import home_bits, sampled
from .interruption import interruptions
from .judge import Judge
from .memory import Budget, process_bytes
from .probe import ActionWitnesses, SearchProbe
from .reached import Reached, Rewriter
from .room import TooNarrow
from .sitting import Sitting
from .states import States
from .store import Shard, shards_of
from .team import Team

__all__ = ["Native"]

BUDGET = 1 << 16
"""States to expand between two looks at the clock."""
SHARED_BUDGET = 1 << 19
BOX = 1 << 16
"""How much each of several shards does before they exchange what they have found."""
SHED_BYTES = 16 << 20
"""When states take so much, the compiler gives back what it can."""
FROZEN_ANYWAY = 1_000_000
"""From so many states on they are frozen, even if they may yet be dealt anew."""
STATES_TO_DIVIDE = 300_000
"""From so many states on several threads are worth it, see :func:`.ahead.is_large`."""


def _disk_full(stop: BaseException) -> bool:
    return isinstance(stop, Stopped) and stop.why is Why.DISK


class Native(Search):
    """One search with bounds that may turn out to be too narrow."""

    system: Interpreter

    def __init__(
        self,
        system: Interpreter,
        claims: Claims,
        limits: Limits,
        *,
        report: Report | None,
        code: Callable[[str], Code],
        bounds: Bounds,
        symmetry: Symmetry | None,
        programs: ProgramCache,
        resources: Resources,
        checked: bool = False,
    ) -> None:
        super().__init__(system, claims, limits, keep_going=False, report=report)
        self.symmetry = symmetry
        seed = resources.fingerprint
        mark = 0 if seed is None else resources.fingerprint_bits // 8
        self.source: Source = programs.program(claims, bounds, symmetry, checked=checked, mark=mark)
        self.code = code(self.source.text)
        self.resources = resources
        self.marks: Marks | None = None
        if seed is not None and self.source.factors is not None:
            self.marks = Marks(self.source.packing, seed, mark)
        self.budget = Budget(resources.memory_bytes)
        self.stored = States(system, self.source, self.code, symmetry, self.marks)
        self.stored.shards = [Shard(self.code, self.source, marks=self.marks)]
        self.team = Team(1)
        self._divided = False
        self._home = 0
        self._ahead = Ahead()
        self._compile = code
        self.reached: Reached | None = None  # by a narrower search, and then by this one
        self._inside = 0  # states within the constraint when the level began
        self.disk = Disk(resources, self.code, self.source.packing.size)
        self.archive = self.disk.archive
        me = weakref.proxy(self)  # no circle, so that the memory of a search goes with it
        self.judge = Judge(me, system, self.stored)
        self.sitting = Sitting(me, self.judge, self.disk, resources, symmetry)
        self._some: Sequence[State] = ()
        self._witnesses = ActionWitnesses(self.stored)
        self._interrupted = False

    @property
    def shards(self) -> list[Shard]:
        return self.stored.shards

    @property
    def starts(self) -> list[list[int]]:
        """For each level that has been reached the number of its first state in each shard."""
        return self.stored.starts

    def observe_last(self) -> None:
        self.judge.observe_last()

    # --------------------------------------------------------------------------- the search
    def explore(self) -> None:
        with interruptions(self._interrupt):
            try:
                if self.resources.resume:
                    self._take_up()
                elif not self._go_on():
                    self._start()
                    self.sitting.begin()
                    self._begin_level()
                while self._level():
                    self._begin_level()
                if self.archive is not None and self.claims.liveness:  # which is yet to be judged
                    self.sitting.mark()
                    self._put_down()
                    self.beat()
            except (Stopped, KeyboardInterrupt) as stop:
                if self.archive is not None and self.sitting.place and not _disk_full(stop):
                    self._put_down()
                raise
            finally:
                self.team.close()
                self._some = self.stored.some()
                self.result.deepest = self.stored.last_expanded()
                self.result.disk_bytes = self.disk.used_bytes(self.shards)
                if self.reached is None or self.reached.disk is not self.disk:
                    self.disk.close()  # else whoever has run this closes what is reached

    def _begin_level(self) -> None:
        result = self.result
        self.stored.remember_some()
        self.code.expect(forecast(result.levels, result.states, self.limits.states))
        self._divide()
        self._inside = sum(s.inside for s in self.shards)
        for shard, start in zip(self.shards, self.starts[-1], strict=True):
            shard.level(start)
            shard.freezes = self.marks is None and (self._divided or self._inside > FROZEN_ANYWAY)
        self.starts.append([s.count for s in self.shards])
        result.depth = len(result.levels)
        self._look_ahead()

    def _note_reached(self) -> None:
        self.reached = Reached.of(self.stored, self.disk, self.result.levels, self.judge.seen)

    def _look_ahead(self) -> None:
        self._note_reached()
        number = room.outgrown(self.source.bounds, self.result.levels, self.result.states)
        if number is not None:
            raise TooNarrow(number)
        spare = self.budget.left(rounds.used(self.shards))
        self._ahead.level(self.shards, self.team, spare, self.archive)

    def _level(self) -> bool:
        """Expand one level; whether there is another."""
        result = self.result
        depth_limit = self.limits.depth
        deeper = int(depth_limit is None or result.depth < depth_limit)
        if self.resources.forget_outside and not self.claims.liveness:
            # The first are kept: whether there are any is part of the verdict.
            result.outside_at_least |= any(s.count > s.inside for s in self.shards)
        for shard in self.shards:
            shard.meta[Meta.DEEPER] = deeper
            shard.meta[Meta.FORGETS] = int(result.outside_at_least)
        while any(s.left for s in self.shards):
            if self.archive is not None and not any(s.candidates for s in self.shards):
                self.sitting.mark()
            rounds.account(self.result, self.shards, self._inside)
            self.beat()
            self._make_room()
            if self.sitting.due:
                self._settle()
                self.sitting.mark()
                self._put_down()
            ended = self._together()
            self.judge.witnesses()
            if ended is not None:
                rounds.account(self.result, self.shards, self._inside)
                self._ended(*ended)
        self._settle()
        self._find_witnesses()
        rounds.account(self.result, self.shards, self._inside)
        result.depth = len(result.levels)
        return sum(s.inside for s in self.shards) > self._inside

    def _find_witnesses(self) -> None:
        with self.disk.refusals():
            self._witnesses.update()

    def _together(self) -> tuple[Shard, Status] | None:
        if self.archive is None:
            thin.allow(self.stored, self.result.depth, self.limits.depth, self._inside)
        ended = rounds.expand(self.shards, self.team, self.limits.states)
        self._inside = thin.caught_up(self.stored, self.result, self._inside)
        return ended

    def _start(self) -> None:
        (shard,) = self.shards
        met = self.judge.store_initial()
        result = self.result
        result.initial = result.states = shard.inside
        result.levels = [result.initial] if result.initial else []
        result.depth = len(result.levels)
        self._ahead = Ahead(self.source.counted, met)
        shard.reserve(shard.count)
        shard.fill()
        self.stored.starts = [[0]]
        self._prepare(self.judge.pending())

    def _go_on(self) -> bool:
        """Take over what a narrower search has reached, if that can be done."""
        reached, stored = self.reached, self.stored
        if reached is None:
            return False
        rewriter = Rewriter.of(reached.stored, stored, self._compile)
        if rewriter is not None:
            threads = len(reached.ends)
            self.result.outside_at_least = any(s.meta[Meta.FORGETS] for s in reached.stored.shards)
            self.result.states, self.result.levels = sum(reached.levels), list(reached.levels)
            self._divided = threads > 1 and self.result.states >= STATES_TO_DIVIDE
            if self._divided:  # new keys belong to other shards
                with reached.disk.refusals():
                    keys = sampled(reached.stored, rewriter.key, -2)
                self._home = home_bits(stored, threads, keys)
            stored.shards = shards_of(self.code, self.source, threads, self._box, home=self._home)
            self.team = Team(self.resources.threads or threads)
            self.sitting.begin()
            reached.give(stored, rewriter, self.disk, self.budget, self.team)
        self.budget.given_back(reached.used())
        reached.close()
        self.reached = None
        if rewriter is None:
            return False
        self.judge.recall([reached.stored.unpacked(words) for words in reached.witnesses])
        self.team.each(Shard.fill, self.shards)
        self._within_level(reached.levels)
        return True

    def _within_level(self, levels: list[int]) -> None:
        """Go on where the shards say, which have been filled with levels of these sizes."""
        result = self.result
        for shard, start, end in zip(self.shards, *self.starts[-2:], strict=True):
            shard.level(start, end, int(shard.meta[Meta.NEXT]))
        self._prepare(self.judge.pending())
        result.initial, result.levels = sum(levels[:1]), list(levels)
        result.depth = len(self.starts) - 1  # as it was when the level began
        self._inside = sum(levels[: result.depth])
        self._ahead = Ahead(self.source.counted)
        self.sitting.mark()
        self._note_reached()

    @property
    def _round(self) -> int:
        """States that a shard expands at once; fewer where memory has to be watched."""
        if len(self.shards) == 1:
            return BUDGET
        return SHARED_BUDGET if self.resources.memory_bytes is None else SHARED_BUDGET // 16 + 1

    @property
    def _box(self) -> int:
        """Larger for a large search: at each exchange all wait for the slowest."""
        return 4 * BOX if self._divided and self.resources.memory_bytes is None else BOX

    def _prepare(self, pending: int) -> None:
        for shard in self.shards:
            meta = shard.meta
            meta[Meta.BUDGET] = self._round
            meta[Meta.DEADLOCK] = int(self.claims.deadlock)
            meta[Meta.PENDING] = pending

    # ------------------------------------------------------------------------------- memory
    def _make_room(self) -> None:
        """Room for one more batch in each shard. **Errors** Stopped."""
        self._ahead.keep_true(self.shards)
        used = rounds.used(self.shards)
        self.budget.note(used)
        if used > SHED_BYTES and self.code.shed():
            self.budget.measure(used)
        if len(self.shards) > 1 and self.resources.memory_bytes is None:
            rounds.pace(self.shards, self._round, self.budget.left(used))
        if rounds.fits(self.shards, self.team, self.budget):
            return
        if self.marks is None and any(s.held for s in self.shards):
            self._to_disk()
            if rounds.fits(self.shards, self.team, self.budget):
                return
        raise Stopped(Why.MEMORY)

    def _to_disk(self) -> None:
        """Write all states down, and go on with none in memory. **Errors** Stopped."""
        self._settle()
        self.disk.put(self.shards)
        self._ahead = Ahead()
        self.sitting.mark()

    def _settle(self) -> None:
        """Find out which candidates are new, and judge them. **Errors** as :meth:`_ended`."""
        shards = self.shards
        if not any(s.base for s in shards):
            return
        with self.disk.refusals():
            self.team.each(self.disk.sift, shards)
        statuses = rounds.settle(shards, self.team, self.limits.states)
        self.judge.witnesses()
        for shard, status in zip(shards, statuses, strict=False):
            if status is not Status.EDGE:
                rounds.account(self.result, self.shards, self._inside)
                self._ended(shard, status)

    def _divide(self) -> None:
        """Give every thread a shard: at once if their number is given, and for good when there
        is enough to do, which shows how states are best dealt."""
        result = self.result
        enough = is_large(result.levels, result.states, self.limits.states, STATES_TO_DIVIDE)
        threads = self.resources.threads or (processors() if enough else 1)
        if self._divided or self.shards[0].base:
            return
        self._divided = enough or self.resources.threads == 1
        if enough and threads > 1 and self.marks is None:
            # For a moment all states are there twice.
            if self.budget.left(2 * rounds.used(self.shards)) >= 0:
                self._home = home_bits(self.stored, threads, sampled(self.stored))
        if threads == 1 or (len(self.shards) > 1 and not self._home):
            return
        self.team.close()
        pending = self.shards[0].meta[Meta.PENDING]
        self.team = Team(threads)
        self._deal(threads)
        self._prepare(pending)
        self.sitting.begin()

    def _deal(self, threads: int, *, halfway: bool = False) -> None:
        stored = self.stored
        stored.shards, stored.starts = dealt(
            self.shards,
            self.starts,
            threads,
            self._box,
            halfway=halfway,
            home=self._home,
            team=self.team,
        )

    # ---------------------------------------------------------------------------- checkpoints
    def _interrupt(self) -> None:
        self._interrupted = True

    def beat(self) -> None:
        if self._interrupted:
            raise KeyboardInterrupt
        super().beat()

    def _put_down(self) -> None:
        self.sitting.put_down(self._inside, self._home)

    def _take_up(self) -> None:
        """Go on from a checkpoint. **Errors** CheckpointError."""
        header, known = self.sitting.header()
        number = len(header.shards)
        stored = self.stored
        self._home = int(header.home, 16)
        self._divided = (number > 1 and sum(header.levels) >= STATES_TO_DIVIDE) or bool(self._home)
        stored.shards = shards_of(self.code, self.source, number, self._box, home=self._home)
        into_memory = self.sitting.load(header, self.budget, known=known)
        wanted = self.resources.threads
        anew = wanted is not None and wanted != number and into_memory
        self.team = Team(wanted or number)
        if wanted is not None and anew:
            self._deal(wanted, halfway=True)
        else:
            self.team.each(Shard.fill, self.shards)
        self._start_s -= header.seconds
        if self.limits.seconds is not None:
            self.limits = replace(self.limits, seconds=self.limits.seconds + header.seconds)
        if anew:
            self.sitting.begin()
        self._within_level(header.levels)

    # ------------------------------------------------------------------------------- findings
    def _ended(self, shard: Shard, status: Status) -> None:
        """What the program has stopped for. **Errors** Stopped, TooNarrow, SpecError."""
        meta = shard.meta
        source_at, code = meta[Meta.SOURCE], meta[Meta.CODE]
        if status is Status.FAILED and code <= -2:
            self.judge.narrow_at = self.stored.at(len(self.starts) - 2, source_at)
            raise TooNarrow(-2 - code)
        alone = len(self.shards) == 1 and not shard.base
        if status in (Status.STATES, Status.DEPTH, Status.BROKEN) and alone:
            # Count the steps of the states up to this one, and not those of the rest of the batch.
            shard.recount(source_at + 1)
            rounds.account(self.result, self.shards, self._inside)
        if status is Status.STATES:
            raise Stopped(Why.STATES)
        if status is Status.DEPTH:
            raise Stopped(Why.DEPTH)
        self.judge.confirm(shard, status)

    def here(self) -> Path | None:
        return self.judge.here()

    def finish(self) -> None:
        result = self.result
        result.depth = len(result.levels)
        result.memory_bytes = max(self.budget.peak, process_bytes())  # LLVM may have run since
        if self.resources.fingerprint is not None:
            result.fingerprint = Fingerprint(
                bits=None if self.marks is None else self.marks.bits,
                asked_bits=self.resources.fingerprint_bits,
                key_bytes=self.source.packing.size,
                seed=self.resources.fingerprint,
                kept=sum(s.count for s in self.shards),
            )
        over = result.halted or not self.claims.liveness
        if self.archive is not None and result.stopped is None and over:
            result.checkpoint = None
            self.archive.finish()
        result.expanded = self._some
        actions = self.system.actions
        result.enabling = {actions[i]: state for i, state in self._witnesses.found.items()}
        result.probe = SearchProbe(self.stored, self.marks, actions)
