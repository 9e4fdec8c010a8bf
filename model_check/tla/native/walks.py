"""Random walks through a TLA+ model in native code; compare :mod:`...explore.random_walk`.

All initial states are checked first. Each distinct step out of a state is equally likely. A state
outside the constraints is checked, and the walk takes another step instead. The properties of steps
are checked on all steps out of a visited state, not only on the one that is taken. VIEW and
SYMMETRY are ignored.

Walk ``k`` of a seed depends only on these two numbers, but is not the evaluator's walk ``k``.
"""

from __future__ import annotations

import hashlib
from ctypes import string_at
from functools import partial
from random import Random
from typing import NoReturn

from ...explore.property_checks import PropertyChecker, ViolatedProperty
from ...explore.search import Limits, Path, Report, Search, SimulationSettings, Stopped, StopReason
from ...native.machine.runtime import Compiled
from ...native.program.batch_store import STORE_FUNCTIONS, Verdict, build_store_program
from ...native.search.batch import Batch, BatchShard
from ..evaluate.work_budget import DeadlineReached
from ..system import TlaState, TlaSystem
from .cross_check import CrossCheck
from .fallback import Fallback, Trail, confirmed_path
from .kernel import layout as at
from .kernel.words import ld
from .model_kernel import BUFFERED, ModelKernel, Row
from .sample import MOST, sample_size
from .walk_batch import WalkAbandoned, WalkBatch

__all__ = ["NativeWalks"]

MOST_KEPT = 1 << 22
"""Distinct states are counted up to this number; further ones are checked and not counted."""
MOST_VALUE_BYTES = 1 << 29
"""Values are never freed, so a kernel that has made this many is replaced."""
HISTORY_BYTES = 1 << 26
"""Long walks are taken fewer at a time, so that their states fit into this memory."""


class NativeWalks(Search):
    """``room`` is the kernel's memory in bytes. It implements the part of
    :class:`...native.search.batch.Reference` that checking initial states needs.

    **Errors** NotCompilable, also from ``run``; InternalError from ``run`` if the evaluator
    disagrees on a sample of states.
    """

    system: TlaSystem

    def __init__(
        self,
        system: TlaSystem,
        claims: PropertyChecker,
        walks: SimulationSettings,
        limits: Limits,
        keep_going: bool,
        report: Report | None,
        room: int,
    ) -> None:
        super().__init__(system, claims, limits, keep_going=keep_going, report=report)
        self.walks, self._room = walks, room
        self._counts_states = True
        self._violation: tuple[int, list[ViolatedProperty], Path] | None = (
            None  # of the earliest walk
        )
        self._never_enabled = set(range(len(self.result.actions)))
        self._create_kernel()

    def _create_kernel(self) -> None:
        self.kernel = kernel = ModelKernel(self.system, self._room, 1, self.report_progress)
        self.fallback = Fallback(kernel, self.claims, self._report_violation)
        kernel.lay_out(reduced=False)
        self.fallback.select_properties()
        self.fallback.drop_properties(
            [ViolatedProperty(f.kind, f.name) for f in self.result.findings]
        )
        program = build_store_program(kernel.row_words, kernel.key_words)
        kernel.connect(program.record)
        code = Compiled(program.text, exported=STORE_FUNCTIONS)
        self._visited = BatchShard(code, program, None, kernel, self)
        most_states = MOST_KEPT + kernel.words[at.STEPS_ROOM] + 2 * at.LANES
        self.batch = WalkBatch(self.fallback, self._visit, most_states)
        self._initial: list[int] = []  # numbers of states, in the order of their digests
        self._sample: list[list[Row]] = []  # paths to the states to cross-check
        self._steps_before = [count.transitions for count in self.result.actions.values()]

    def current_path(self) -> Path | None:
        return self.fallback.here()

    def finish(self) -> None:
        self.result.cut |= bool(self.kernel.words[at.CUT])

    def explore(self) -> None:
        try:
            with self.system.machine.translating_errors():
                self._take_all_walks()
        except DeadlineReached:
            raise Stopped(StopReason.TIME) from None

    def _take_all_walks(self) -> NoReturn:
        try:
            self._store_initial_states()
            while self._initial and self.result.walks < self.walks.number:
                if self.kernel.heap.used_bytes > min(MOST_VALUE_BYTES, self._room // 8):
                    self._replace_kernel()
                self._take_batch()
        except Stopped:
            self._raise_violation()
            self._validate()
            raise
        finally:
            self._update_statistics()
        self._validate()
        raise Stopped(StopReason.SAMPLED)

    def _replace_kernel(self) -> None:
        self._validate()
        self.finish()
        self._counts_states, self.result.at_least = False, True
        self._create_kernel()
        self._store_initial_states()

    # ----------------------------------------------------------------------- initial states
    def _store_initial_states(self) -> None:
        kernel, visited, digests = self.kernel, self._visited, dict[int, int]()
        kernel.buffer_initial_states()
        total = kernel.words[at.STEPS_USED]
        for first in range(0, total, BUFFERED):
            self.report_progress()
            batch = kernel.batch_buffered(first, min(BUFFERED, total - first))
            assert batch is not None  # there are no keys
            self.batch.digest_records()
            of_batch = self._hash_words(batch)
            visited.reserve(visited.resident_count + batch.size)
            visited.insert(batch)
            visited.admit_candidates()
            visited.locate(batch, hashed=True)
            digests.update(zip(self._hash_words(batch), of_batch, strict=True))
        inside = (
            n for n in digests if visited.inside_count == visited.count or not visited.is_outside(n)
        )
        self._initial = sorted(inside, key=digests.__getitem__)
        kernel.runner.call("begin_batch")
        self.result.initial = len(self._initial)

    def _hash_words(self, batch: Batch) -> list[int]:
        record = self._visited.source.record
        words = memoryview(string_at(batch.records, 8 * record * batch.size)).cast("q")
        return words[self.kernel.row_words :: record].tolist()

    def _initial_state(self, number: int) -> TlaState:
        return TlaState(self.kernel.decode(self.kernel.state_in(self._visited.key(number))))

    def is_within(self, number: int) -> bool:
        state = self._initial_state(number)
        return self.fallback.is_within(state, lambda: [state])

    def check_state(self, number: int) -> bool:
        state = self._initial_state(number)
        return self.fallback.check_state(state, lambda: [state])

    def expand_state(self, number: int) -> Batch:
        raise NotImplementedError  # the store of visited states is never expanded

    def on_inserted(self, batch: Batch) -> None:
        raise NotImplementedError  # likewise

    # -------------------------------------------------------------------------------- walks
    def _take_batch(self) -> None:
        result, walks, batch = self.result, self.walks, self.batch
        fitting = HISTORY_BYTES // (max(walks.steps, 1) * (8 * self.kernel.row_words + 4))
        count = max(1, min(at.LANES, walks.number - result.walks, fitting))
        batch.start([self._choose_start(walks.first + result.walks + i) for i in range(count)])
        for step in range(walks.steps):
            self.report_progress()
            moved = batch.advance(
                counts_states=self._counts_states, is_last=step + 1 == walks.steps
            )
            self._note_witnesses(step)
            self._enforce_state_limit()
            if not moved:
                break
        self._raise_violation()
        self._draw_sample()
        result.walks += count
        self._update_statistics()

    def _choose_start(self, walk: int) -> tuple[int, int, bytes]:
        drawn = hashlib.blake2b(f"{self.walks.seed}/{walk}".encode(), digest_size=16).digest()
        number = self._initial[int.from_bytes(drawn[8:], "little") % len(self._initial)]
        return int.from_bytes(drawn[:8], "little", signed=True), number, self._visited.key(number)

    def _visit(self, batch: Batch, verdict: Verdict) -> None:
        """Count the new states among the targets of some steps."""
        if batch.size:
            self._visited.reserve(self._visited.resident_count + batch.size)
            self._visited.insert(batch)
            self._visited.admit_unchecked(verdict)
            self._visited.locate(batch, hashed=True)

    def _enforce_state_limit(self) -> None:
        if not self._counts_states:
            return
        if self.limits.states is not None and self._visited.inside_count > self.limits.states:
            raise Stopped(StopReason.STATES)
        if self._visited.count > MOST_KEPT:
            self._update_statistics()
            self._counts_states, self.result.at_least = False, True

    def _update_statistics(self) -> None:
        result, visited = self.result, self._visited
        if self._counts_states:
            result.states, result.outside = (
                visited.inside_count,
                visited.count - visited.inside_count,
            )
        for i, count in enumerate(result.actions.values()):
            count.transitions = self._steps_before[i] + self.batch.steps_taken(i)
            if self._counts_states:
                count.enabled_in = self._enabled_in(i)
                initial = (result.initial if self._initial else visited.inside_count) * (i == 0)
                count.discovered = visited.counts[2 * visited.source.actions + i] - initial
            count.enabled_in = max(count.enabled_in, i not in self._never_enabled)
        result.transitions = sum(count.transitions for count in result.actions.values())

    def _enabled_in(self, action: int) -> int:
        return ld(self.kernel.words[at.TOTALS], 3 * action + 1)

    # --------------------------------------------------------------------------- violations
    def _report_violation(self, broken: list[ViolatedProperty], trail: Trail) -> None:
        """A violation ends the run only when the walks before its own have ended."""
        path = confirmed_path(self.system, trail())
        if self.keep_going or not self._initial:
            self.record_violations(broken, lambda: path)
            self.fallback.drop_properties(broken)
        else:
            self._violation = self.batch.current, broken, path
            raise WalkAbandoned

    def _raise_violation(self) -> None:
        if self._violation is not None:
            lane, broken, path = self._violation
            self.result.walks += lane
            self.record_violations(broken, lambda: path)

    # ----------------------------------------------------------------- translation validation
    def _note_witnesses(self, step: int) -> None:
        """Add a state to the sample for each action that is enabled for the first time."""
        totals = self.kernel.words[at.TOTALS]
        for action in [a for a in self._never_enabled if ld(totals, 3 * a)]:
            self._never_enabled.remove(action)
            self._sample.append(self.batch.rows_up_to(ld(totals, 3 * action + 2), step))

    def _draw_sample(self) -> None:
        batch, random = self.batch, Random(self.result.walks)
        for _ in range(MOST if batch.history and len(self._sample) < 2 * MOST else 0):
            lane, step = random.randrange(batch.lanes), random.randrange(len(batch.history))
            while not batch.was_alive(lane, step):
                step //= 2
            self._sample.append(batch.rows_up_to(lane, step))

    def _validate(self) -> None:
        result, kernel = self.result, self.kernel
        if result.findings:
            return
        kernel.runner.stop_polling()
        self._update_statistics()
        check, checked = CrossCheck(self.fallback, result.transitions), set[Row]()

        def compare(rows: list[Row]) -> None:
            state = TlaState(kernel.decode(rows[-1]), len(rows))
            steps = check.compare_state(
                state, partial(kernel.compute_steps, rows[-1]), expanded=True
            )
            list(check.compare_steps(state, steps))
            checked.add(rows[-1])

        size = sample_size(kernel, result.states, len(result.actions)) + len(result.actions)
        paths = [*{rows[-1]: rows for rows in self._sample}.values()][:size]
        check.compare_each(
            (
                kernel.decode(rows[-1]),
                partial(self.batch.states_of, rows.copy),
                partial(compare, rows),
            )
            for rows in paths
        )
        result.cross_checked += len(checked)
        result.not_cross_checked = [*dict.fromkeys([*result.not_cross_checked, *check.left_out])]
