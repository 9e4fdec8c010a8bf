"""One search, level by level: in memory or on disk, by one thread or more, in one sitting or more.

The interpreter has the last word wherever something is found: the path to it is run again there.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from ....spec.lang.errors import InternalError, SpecError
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
    path_of,
)
from ...explore.system import State, Transition
from ..lower.bounds import Bounds, OutOfBounds
from ..lower.marks import Marks
from ..machine.interface import NEVER, Meta, Status
from ..machine.machine import Code
from ..program.programs import Programs, own_text
from ..program.source import Source
from . import room
from .ahead import Ahead, forecast, is_large
from .checkpoint import Header, read_header
from .deal import dealt
from .disk import Disk, would_fit
from .home import home_bits
from .interruption import interruptions
from .memory import Budget, process_bytes
from .reached import Reached, Rewriter
from .recognise import compare, identity, is_known, program_name
from .room import TooNarrow, observe_state, targets_of
from .states import States
from .store import OUTSIDE, Shard, shards_of
from .team import Team

__all__ = ["Native"]

BUDGET = 1 << 16
"""States to expand between two looks at the clock."""
SHARED_BUDGET = 1 << 19
BOX = 1 << 16
"""How much each of several shards does before they exchange what they have found."""
SHED_BYTES = 16 << 20
"""When states take so much, the compiler gives back what it can."""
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
        programs: Programs,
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
        self._here: Callable[[], Path | None] = lambda: None
        self._new = 0  # states within the constraint on the level being reached
        self.stored = States(system, self.source, self.code, symmetry, self.marks)
        self.stored.shards = [Shard(self.code, self.source, marks=self.marks)]
        self.team = Team(1)
        self._divided = False
        self._home = 0
        self._ahead = Ahead()
        self._compile = code
        self.reached: Reached | None = None  # by a narrower search, and then by this one
        self._inside = 0  # states within the constraint when the level began
        self._seen: list[list[int]] = []  # states in which something pending was seen
        self._saved_s = time.monotonic()
        self._mark: list[tuple[int, list[int]]] = []
        self.disk = Disk(resources, self.code, self.source.packing.size)
        self.archive = self.disk.archive
        self._some: Sequence[State] = ()
        self._interrupted = False
        self._narrow_at: State | None = None

    @property
    def shards(self) -> list[Shard]:
        return self.stored.shards

    @property
    def starts(self) -> list[list[int]]:
        """For each level that has been reached the number of its first state in each shard."""
        return self.stored.starts

    def observe_last(self) -> None:
        """Make room for what follows from the states found last: they tell what is coming."""
        met: set[tuple[str, Any]] = set()
        try:
            if self._narrow_at is not None:
                for target in targets_of(self.system, self._narrow_at):
                    observe_state(self.system, self.source.bounds, target, met)
                room.survey_around(self.system, self.source.bounds, self._narrow_at)
            for shard in self.shards:
                for number in range(max(shard.whole, shard.count - room.SAMPLE), shard.count):
                    for target in targets_of(self.system, self.stored.state(shard, number)):
                        observe_state(self.system, self.source.bounds, target, met)
        except SpecError:
            pass  # the search itself will meet the mistake
        self.source.bounds.level()

    # --------------------------------------------------------------------------- the search
    def explore(self) -> None:
        with interruptions(self._interrupt):
            try:
                if self.resources.resume:
                    self._take_up()
                elif not self._go_on():
                    self._start()
                    self._begin_archive()
                    self._begin_level()
                while self._level():
                    self._begin_level()
            except (Stopped, KeyboardInterrupt) as stop:
                if self.archive is not None and self._mark and not _disk_full(stop):
                    self._put_down()
                raise
            finally:
                self.team.close()
                self._some = self.stored.some()
                self.result.disk_bytes = self.disk.used_bytes(self.shards)
                if self.reached is None or self.reached.disk is not self.disk:
                    self.disk.close()  # else whoever has run this closes what is reached

    def _begin_level(self) -> None:
        result = self.result
        self.stored.remember_some()
        self.code.expect(forecast(result.levels, self.limits.states))
        self._divide()
        self._inside = sum(s.inside for s in self.shards)
        for shard, start in zip(self.shards, self.starts[-1], strict=True):
            shard.level(start)
            shard.freezes = self.marks is None and self._divided
        self.starts.append([s.count for s in self.shards])
        result.depth = len(result.levels)
        self._look_ahead()

    def _note_reached(self) -> None:
        clock = self._start_s, self.limits
        self.reached = Reached.of(self.stored, self.disk, self.result.levels, self._seen, clock)

    def _look_ahead(self) -> None:
        self._note_reached()
        if (number := room.outgrown(self.source.bounds, self.result.levels)) is not None:
            if self.source.counted and self.limits.seconds is None:
                self.reached = None  # only a search from the start can drop its past levels
            raise TooNarrow(number)
        self._ahead.level(self.shards, self.team, self.budget.left(self._used()), self.archive)

    def _level(self) -> bool:
        """Expand one level; whether there is another."""
        result = self.result
        inside = self._inside
        depth_limit = self.limits.depth
        deeper = int(depth_limit is None or result.depth < depth_limit)
        for shard in self.shards:
            shard.meta[Meta.DEEPER] = deeper
        while any(s.left for s in self.shards):
            if self.archive is not None and not any(s.candidates for s in self.shards):
                self._mark_place()
            self._account(inside)
            self.beat()
            self._make_room()
            if self.archive is not None and time.monotonic() >= self._saved_s:
                self._settle()
                self._mark_place()
                self._put_down()
            ended = self._together() if self._far_from_limit() else self._one_by_one()
            self._witnesses()
            if ended is not None:
                self._account(inside)
                self._ended(*ended)
        self._settle()
        self._account(inside)
        self._keep_bounds()
        result.depth = len(result.levels)
        return sum(s.inside for s in self.shards) > inside

    def _keep_bounds(self) -> None:
        """Ask the states just found whether they lie within the bounds of the model, of which the
        program knows nothing. **Errors** SpecError."""
        if not self.system.bounded:
            return
        level = len(self.starts) - 1
        for at, (shard, start) in enumerate(zip(self.shards, self.starts[-1], strict=True)):
            for i in range(shard.count - start):
                if not self.system.within_bounds(self.stored.state(shard, start + i)):
                    before = self.stored.behaviour_to(level, i * len(self.shards) + at)[:-1]
                    self._here = partial(path_of, self.system, before)
                    self.system.successors(before[-1])

    def _together(self) -> tuple[Shard, Status] | None:
        """Let all shards expand some states and take over what the others have found for them.
        Gives the first that has met something."""
        shards = self.shards
        for shard in shards:
            shard.meta[Meta.LIMIT] = NEVER
        for shard, status in zip(shards, self.team.each(Shard.expand, shards), strict=True):
            if status not in (Status.EDGE, Status.GROW):
                return shard, status
        if len(shards) > 1:
            took = self.team.each(Shard.collect, shards)
            for shard, status in zip(shards, took, strict=True):
                if status is not Status.EDGE:
                    return shard, status
        return None

    def _one_by_one(self) -> tuple[Shard, Status] | None:
        """The same, one shard after the other: no state is stored beyond the limit."""
        for shard in self.shards:
            self._allow(shard)
            for other in self.shards:
                other.empty_boxes()
            status = shard.expand()
            if status not in (Status.EDGE, Status.GROW):
                return shard, status
            for other in self.shards:
                if other is not shard:
                    self._allow(other)
                    status = other.collect()
                    if status is not Status.EDGE:
                        return other, status
        return None

    def _allow(self, shard: Shard) -> None:
        """Let a shard store as many states as the limit allows all of them."""
        limit = self.limits.states
        left = NEVER if limit is None else limit - sum(s.inside for s in self.shards)
        shard.meta[Meta.LIMIT] = shard.inside + left

    def _far_from_limit(self) -> bool:
        limit = self.limits.states
        if limit is None:
            return True
        number = len(self.shards)
        if number == 1:
            return False
        # Each may find as many on its own as it could be sent.
        reach = sum(int(s.meta[Meta.ROOM]) - s.count + number * s.box for s in self.shards)
        return limit - sum(s.inside for s in self.shards) > reach

    def _start(self) -> None:
        """The initial states are made and judged by the interpreter."""
        (shard,) = self.shards
        layout = self.source.layout
        outside = 0
        met: set[tuple[int, ...]] = set()
        for state in self.system.initial():
            self._here = partial(Path, state)
            inside = self.system.within(state)
            if inside:
                self._keep_limits(shard.count - outside)
            broken = self.claims.initial(state)
            try:
                words = layout.pack(self.stored.whole(state))
            except OutOfBounds as error:
                number = self.source.bounds.number(error.which, error.place)
                raise TooNarrow(number) from None
            words = self.stored.representative(words)
            broken_bound = self.source.packing.without_place(words)
            if broken_bound is not None:
                raise TooNarrow(broken_bound)
            if tuple(words) in met:
                continue
            met.add(tuple(words))
            shard.add(words, 0 if inside else -OUTSIDE)
            outside += not inside
            if broken:
                self.found(broken, partial(Path, state))
        self._here = lambda: None
        result = self.result
        result.initial = result.states = shard.count - outside
        result.levels = [result.initial] if result.initial else []
        result.depth = len(result.levels)
        shard.meta[Meta.INSIDE] = result.initial
        self._ahead = Ahead(self.source.counted, met)
        shard.reserve(shard.count)
        shard.fill()
        self.stored.starts = [[0]]
        self._prepare(self._pending())

    def _go_on(self) -> bool:
        """Take over what a narrower search has reached, if that can be done."""
        reached, stored = self.reached, self.stored
        if reached is None:
            return False
        self._start_s, self.limits = reached.clock
        rewriter = Rewriter.of(reached.stored, stored, self._compile, self.symmetry)
        if rewriter is not None:
            threads = len(reached.ends)
            self.result.states, self.result.levels = sum(reached.levels), list(reached.levels)
            self._divided = threads > 1 and self.result.states >= STATES_TO_DIVIDE
            if self._divided:  # new keys belong to other shards
                with reached.disk.refusals():
                    self._home = home_bits(reached.stored, threads, rewriter.key, -2)
            stored.shards = shards_of(self.code, self.source, threads, self._box, home=self._home)
            self.team = Team(self.resources.threads or threads)
            self._begin_archive()
            reached.give(stored, rewriter, self.disk, self.budget, self.team)
        self.budget.given_back(reached.used())
        reached.close()
        self.reached = None
        if rewriter is None:
            return False
        self._initially_judged()
        for state in map(reached.stored.unpacked, reached.witnesses):
            self.claims.state(state)
            self._seen.append(self.source.layout.pack(stored.whole(state)))
        self.team.each(Shard.fill, self.shards)
        self._within_level(reached.levels)
        return True

    def _within_level(self, levels: list[int]) -> None:
        """Go on where the shards say, which have been filled with levels of these sizes."""
        result = self.result
        for shard, start, end in zip(self.shards, *self.starts[-2:], strict=True):
            shard.level(start, end, int(shard.meta[Meta.NEXT]))
        self._prepare(self._pending())
        result.initial, result.levels = sum(levels[:1]), list(levels)
        result.depth = len(self.starts) - 1  # as it was when the level began
        self._inside = sum(levels[: result.depth])
        self._ahead = Ahead(self.source.counted)
        self._mark_place()
        self._note_reached()

    def _pending(self) -> int:
        """What has not been seen yet, one bit each."""
        waiting = {*self.claims.unreached, *self.claims.vacuous}
        return sum(1 << i for i, name in enumerate(self.source.pending) if name in waiting)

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

    def _keep_limits(self, stored: int) -> None:
        if self.limits.depth is not None and self.limits.depth <= 0:
            raise Stopped(Why.DEPTH)
        if self.limits.states is not None and stored >= self.limits.states:
            raise Stopped(Why.STATES)

    def _account(self, inside_before: int) -> None:
        """Figures from what the program has counted."""
        result, shards = self.result, self.shards
        stored, inside = sum(s.count for s in shards), sum(s.inside for s in shards)
        result.states = inside
        result.outside = stored - inside
        result.frontier = stored - sum(s.expanded for s in shards)
        self._new = new = inside - inside_before
        if new and result.depth == len(result.levels):
            result.levels.append(0)
        if new:
            result.levels[-1] = new
        number = self.source.actions
        result.transitions = 0
        for i, name in enumerate(self.system.actions):
            count = result.actions[name]
            count.transitions = sum(s.counts[i] for s in shards)
            count.enabled_in = sum(s.counts[number + i] for s in shards)
            count.discovered = sum(s.counts[2 * number + i] for s in shards)
            result.transitions += count.transitions

    def _witnesses(self) -> None:
        """Show the interpreter the states in which something pending was seen."""
        left = -1
        for shard in self.shards:
            meta = shard.meta
            for i in range(meta[Meta.SEEN]):
                number = shard.base + meta[Meta.WITNESS + i]
                self._seen.append(shard.words(number))
                self.claims.state(self.stored.state(shard, number))
            meta[Meta.SEEN] = 0
            left &= meta[Meta.PENDING]
        for shard in self.shards:
            shard.meta[Meta.PENDING] = left

    # ------------------------------------------------------------------------------- memory
    def _make_room(self) -> None:
        """Room for one more batch in each shard. **Errors** Stopped."""
        self._ahead.keep_true(self.shards)
        used = self._used()
        self.budget.note(used)
        if used > SHED_BYTES and self.code.shed():
            self.budget.measure(used)
        if self._fits():
            return
        if self.marks is None and any(s.held for s in self.shards):
            self._to_disk()
            if self._fits():
                return
        raise Stopped(Why.MEMORY)

    def _fits(self) -> bool:
        """Whether one more batch has room, or is given some."""
        shards = self.shards
        if len(shards) > 1 and any(s.tight for s in shards):
            # They fill alike, and all grow at once, each within its share: else the others wait.
            share = self.budget.left(self._used()) // len(shards)
            self.team.each(lambda s: s.grown(s.used() + share, early=True), shards)
        return self.budget.left(self._used()) >= 0 and all(
            shard.grown(shard.used() + self.budget.left(self._used()))
            for shard in self.shards
            if shard.tight
        )

    def _to_disk(self) -> None:
        """Write all states down, and go on with none in memory. **Errors** Stopped."""
        self._settle()
        self.disk.put(self.shards)
        self._ahead = Ahead()
        self._mark_place()

    def _settle(self) -> None:
        """Find out which candidates are new, and judge them. **Errors** as :meth:`_ended`."""
        shards = self.shards
        if not any(s.base for s in shards):
            return
        with self.disk.refusals():
            self.team.each(self.disk.sift, shards)
        if self.limits.states is None:
            statuses = self.team.each(Shard.settle, shards)
        else:
            statuses = []
            for shard in shards:
                self._allow(shard)
                statuses.append(shard.settle())
                if statuses[-1] is not Status.EDGE:
                    break
        self._witnesses()
        for shard, status in zip(shards, statuses, strict=False):
            if status is not Status.EDGE:
                self._account(self._inside)
                self._ended(shard, status)

    def _used(self) -> int:
        return sum(s.used() for s in self.shards)

    def _divide(self) -> None:
        """Give every thread a shard: at once if their number is given, and for good when there
        is enough to do, which shows how states are best dealt."""
        enough = is_large(self.result.levels, self.limits.states, STATES_TO_DIVIDE)
        threads = self.resources.threads or (processors() if enough else 1)
        if self._divided or self.shards[0].base:
            return
        self._divided = enough or self.resources.threads == 1
        if enough and threads > 1 and self.marks is None:
            # For a moment all states are there twice.
            if self.budget.left(2 * self._used()) >= 0:
                self._home = home_bits(self.stored, threads)
        if threads == 1 or (len(self.shards) > 1 and not self._home):
            return
        self.team.close()
        pending = self.shards[0].meta[Meta.PENDING]
        self.team = Team(threads)
        self._deal(threads)
        self._prepare(pending)
        self._begin_archive()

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

    def _begin_archive(self) -> None:
        """New files, for shards that are not those of the last checkpoint."""
        if self.archive is not None:
            with self.disk.refusals():
                self.archive.begin(len(self.shards))
            self._saved_s = time.monotonic() + self.resources.every_s

    def _mark_place(self) -> None:
        """Remember how far the search is, before it goes on: all that was sent has arrived."""
        actions = self.source.actions
        self._mark = [
            (int(s.meta[Meta.NEXT]), [s.counts[i] for i in range(2 * actions)]) for s in self.shards
        ]

    def _put_down(self) -> None:
        """Write a checkpoint, as of the last edge. What has been found since will be found again,
        and is then not new. **Errors** Stopped when it cannot be written; the one before is whole.
        """
        archive = self.archive
        assert archive is not None
        bounds, result = self.source.bounds, self.result
        with self.disk.refusals():
            header = Header(
                program=program_name(self.source),
                model=identity(self.system, self.claims, self.symmetry),
                written_by=own_text(),
                actions=list(self.system.actions),
                options=self.resources.options,
                shards=archive.put(self.shards, self.starts[-1], self._mark),
                generation=archive.generation,
                serial=archive.serial,
                stride=archive.stride,
                low=bounds.low,
                high=bounds.high,
                room=bounds.room,
                keys=bounds.keys,
                patterns=bounds.patterns.record(),
                starts=self.starts,
                levels=result.levels,
                initial=result.initial,
                inside=self._inside,
                seconds=self.elapsed_s(),
                witnesses=self._seen,
                deadlock=self.claims.deadlock,
                home=f"{self._home:x}",
            )
            archive.commit(header)
        result.checkpoint = str(archive.folder)
        self._saved_s = time.monotonic() + self.resources.every_s

    def _take_up(self) -> None:
        """Go on from a checkpoint. **Errors** CheckpointError."""
        archive, result = self.archive, self.result
        assert archive is not None
        header = read_header(archive.folder)
        known = is_known(header, archive, self.system, self.claims, self.symmetry, self.source)
        number = len(header.shards)
        stored = self.stored
        self._home = int(header.home, 16)
        self._divided = (number > 1 and sum(header.levels) >= STATES_TO_DIVIDE) or bool(self._home)
        stored.shards = shards_of(self.code, self.source, number, self._box, home=self._home)
        stored.starts = [list(s) for s in header.starts]
        into_memory = would_fit(header, self.shards, self.budget)
        archive.load(header, self.shards, into_memory=into_memory)
        if not known:
            compare(header, archive, self.system, self.claims, self.stored)
        self._initially_judged()
        for words in header.witnesses:
            self.claims.state(stored.unpacked(words))
        self._seen = header.witnesses
        for shard, kept in zip(self.shards, header.shards, strict=True):
            shard.meta[Meta.INSIDE] = kept.inside
            for i, count in enumerate(kept.counts):
                shard.counts[i] = count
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
        self._saved_s = time.monotonic() + self.resources.every_s
        result.checkpoint = str(archive.folder)
        if anew:
            self._begin_archive()
        self._within_level(header.levels)

    def _initially_judged(self) -> None:
        for state in self.system.initial():
            self.system.within(state)
            self.claims.initial(state)

    # ------------------------------------------------------------------------------- findings
    def _ended(self, shard: Shard, status: Status) -> None:
        """What the program has stopped for. **Errors** Stopped, TooNarrow, SpecError."""
        meta = shard.meta
        source_at, code = meta[Meta.SOURCE], meta[Meta.CODE]
        if status is Status.FAILED and code <= -2:
            self._narrow_at = self.stored.at(len(self.starts) - 2, source_at)
            raise TooNarrow(-2 - code)
        alone = len(self.shards) == 1 and not shard.base
        if status in (Status.STATES, Status.DEPTH, Status.BROKEN) and alone:
            # Count the steps of the states up to this one, and not those of the rest of the batch.
            shard.recount(source_at + 1)
            self._account(self.result.states - self._new)
        if status is Status.STATES:
            raise Stopped(Why.STATES)
        if status is Status.DEPTH:
            raise Stopped(Why.DEPTH)
        before = self.stored.behaviour_to(len(self.starts) - 2, source_at)
        source = before[-1]
        self._here = partial(path_of, self.system, before)
        steps = self.system.successors(source)
        self.found(self.claims.stuck(source, len(steps)), lambda: path_of(self.system, before))
        if meta[Meta.TARGET]:
            target = self.stored.unpacked(shard.saved())
            like = [t for t in steps if self.stored.alike(t.target, target)]
            if not like:
                raise InternalError(
                    "engines disagree: the interpreter has no step to a state that the native "
                    f"engine has found after {len(before) - 1} steps"
                )
            for step in {t.target: t for t in reversed(like)}.values():
                self._here = partial(self._path_then, before, step)
                self._judge(before, step)
        raise InternalError(
            f"engines disagree: the native engine has stopped ({status.name.lower()}, {code}) "
            f"after {len(before) - 1} steps, and the interpreter finds no fault"
        )

    def _judge(self, before: list[State], step: Transition) -> None:
        target = step.target
        self.system.within(target)
        broken = self.claims.state(target)
        if self.claims.of_steps:
            broken += self.claims.step(before[-1], target)
        self.found(broken, lambda: path_of(self.system, before).then(step))

    def here(self) -> Path | None:
        return self._here()

    def _path_then(self, before: Sequence[State], step: Transition) -> Path:
        """The behaviour through these states, and one step more."""
        return path_of(self.system, before).then(step)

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
        if self.archive is not None and result.stopped is None:
            result.checkpoint = None
            self.archive.finish()
        result.expanded = self._some
