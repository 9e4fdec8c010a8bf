"""Random walks through a TLA+ model in native code; compare :mod:`....explore.random_walk`.

All initial states are checked first. As in TLC's simulator, a walk chooses among the enabled
branches of each disjunction and each ``\\E``, and checks all steps of the action that it has
chosen. A state outside the constraints is checked, and the walk draws another step instead. VIEW
and SYMMETRY are ignored. Liveness is checked within each walk.

Walk ``k`` of a seed depends only on these two numbers, but is not the evaluator's walk ``k``.
"""

from __future__ import annotations

import hashlib
from array import array
from functools import partial
from random import Random
from typing import NamedTuple, NoReturn

from ....explore.property_checks import PropertyChecker, PropertyKind, ViolatedProperty
from ....explore.search import (
    LimitReached,
    Path,
    Search,
    SearchContext,
    SimulationSettings,
    StopReason,
)
from ....support.resources import count_processors
from ....tla.evaluate.work_budget import DeadlineReached
from ....tla.postconditions import PossibleFormulaWitnessFinder
from ....tla.system import TlaState, TlaSystem
from ...kernels.intrinsics import ld
from ...program.batch_store import CandidateStatus, build_store_program
from ...search.batch_shard import Batch, BatchStore
from ..kernel import layout as at
from ..model_kernel import BUFFERED, ModelKernel, Row
from .cross_check import CrossCheck
from .cross_check_sample import MOST, sample_size
from .evaluator_fallback import EvaluatorFallback, Trail, replay_path_in_evaluator
from .walk_batch import WalkAbandoned, WalkBatch

__all__ = ["NativeWalks"]

MOST_KEPT = 1 << 22
"""Distinct states are counted up to this number; further ones are checked and not counted."""
MOST_EXPANDED = 1 << 12
"""All steps are computed only of this many states, to count the states that enable each action."""
MOST_VALUE_BYTES = 1 << 29
"""Walks free their values by replacing a kernel that has made this many."""
HISTORY_BYTES = 1 << 26
"""Long walks are taken fewer at a time, so that their states fit into this memory."""
LEAST_PARTS = 4
"""A batch fills all lanes of the kernel this many times, or once for each thread."""


class _SampledStep(NamedTuple):
    """The states of a walk so far, and the action and target of its next step; None if it ends."""

    rows: list[Row]
    step: tuple[int, Row] | None


class NativeWalks(Search):
    """``room`` is the kernel's memory in bytes.

    **Errors** NotCompilable, also from ``run``; InternalError from ``run`` if the evaluator
    disagrees on a sample of steps.
    """

    system: TlaSystem

    def __init__(
        self,
        system: TlaSystem,
        claims: PropertyChecker,
        walks: SimulationSettings,
        context: SearchContext,
        room: int,
        witnesses: PossibleFormulaWitnessFinder | None = None,
    ) -> None:
        super().__init__(system, claims, context)
        self.walks, self._room, self._witnesses = walks, room, witnesses
        self._counts_states = True
        self._violation: tuple[int, list[ViolatedProperty], Path] | None = (
            None  # of the earliest walk
        )
        self._create_kernel()

    def _create_kernel(self) -> None:
        self.kernel = kernel = ModelKernel(
            self.system, self._room, count_processors(), self.report_progress
        )
        self.fallback = EvaluatorFallback(kernel, self.claims, self._report_violation)
        kernel.choose_row_layout(reduced=False)
        self.fallback.select_properties()
        self.batch = WalkBatch(self.fallback)
        self.fallback.drop_violated_properties(
            [ViolatedProperty(f.kind, f.name) for f in self.result.findings]
        )
        program = build_store_program(kernel.row_words, kernel.key_words, kernel.action_count)
        kernel.allocate_buffers(program.record_words)
        self._visited = BatchStore(program.load(), program, None)
        self._initial: list[bytes] = []  # rows, in the order of their digests
        self._sample: list[_SampledStep] = []
        self._liveness = None
        if self.system.can_check_liveness_in_walks:
            from .walk_liveness import WalkLiveness  # noqa: PLC0415  # only for liveness

            self._liveness = WalkLiveness(self.batch, self.report_progress)
            self.result.long_run = True

    def current_path(self) -> Path | None:
        return self.fallback.path_to_last_state()

    def finish(self) -> None:
        self.result.cut |= bool(self.kernel.words[at.CUT])

    def explore(self) -> None:
        try:
            with self.system.machine.translating_errors():
                self._take_all_walks()
        except DeadlineReached:
            raise LimitReached(StopReason.TIME) from None
        finally:
            self.kernel.pool.close()

    def _take_all_walks(self) -> NoReturn:
        try:
            self._store_initial_states()
            while self._initial and self.result.walks < self.walks.number:
                if self.kernel.heap.used_bytes > min(MOST_VALUE_BYTES, self._room // 8):
                    self._restart_kernel_to_free_values()
                self._take_batch_of_walks()
        except LimitReached:
            self._report_pending_violation()
            self._cross_check_with_evaluator()
            raise
        except (DeadlineReached, MemoryError):
            self._report_pending_violation()
            raise
        finally:
            self._count_enabling_states()
        self._cross_check_with_evaluator()
        raise LimitReached(StopReason.SAMPLED)

    def _restart_kernel_to_free_values(self) -> None:
        self._count_enabling_states()
        self._cross_check_with_evaluator()
        self.finish()
        self.kernel.pool.close()
        self._counts_states, self.result.at_least = False, True
        self._create_kernel()
        self._store_initial_states()

    # ----------------------------------------------------------------------- initial states
    def _store_initial_states(self) -> None:
        kernel, visited = self.kernel, self._visited
        kernel.buffer_initial_states()
        total = kernel.words[at.STEPS_USED]
        for first in range(0, total, BUFFERED):
            self.report_progress()
            batch = kernel.buffered_steps_as_batch(first, min(BUFFERED, total - first))
            assert batch is not None  # there are no keys
            visited.reserve(visited.resident_count + batch.size)
            visited.insert(batch)
            self._check_and_filter_initial_states()
        digests = array("q", [0]) * visited.count
        kernel.runner.call(
            "digest_rows", visited.keys.address, len(digests), digests.buffer_info()[0]
        )
        inside = (n for n in range(visited.count) if not visited.is_outside_constraint(n))
        self._initial = [*map(visited.key, sorted(inside, key=digests.__getitem__))]

    def _check_and_filter_initial_states(self) -> None:
        kernel, visited, first = self.kernel, self._visited, self._visited.count
        verdicts = array("B", bytes(visited.candidate_count))
        rows = visited.keys.address + 8 * kernel.row_words * first
        kernel.check(0, rows, len(verdicts), verdicts.buffer_info()[0])
        kernel.runner.raise_deferred_exception()
        for i in [i for i, verdict in enumerate(verdicts) if verdict == CandidateStatus.UNDECIDED]:
            state = TlaState(kernel.decode(kernel.row_from_stored_bytes(visited.key(first + i))))
            is_within = self.fallback.is_within(state, [state].copy)
            verdicts[i] = CandidateStatus.INSIDE if is_within else CandidateStatus.OUTSIDE
            self.fallback.check_state(state, [state].copy)
        visited.admit_all_candidates(verdicts.tobytes())
        self.result.initial = visited.within_constraint_count
        self._update_state_counts()

    # -------------------------------------------------------------------------------- walks
    def _take_batch_of_walks(self) -> None:
        result, walks, batch = self.result, self.walks, self.batch
        fitting = HISTORY_BYTES // (max(walks.steps, 1) * (8 * self.kernel.row_words + 4))
        most = at.LANES * max(LEAST_PARTS, self.kernel.pool.wanted)
        count = max(1, min(most, walks.number - result.walks, fitting))
        starts = [
            self._choose_seed_and_initial_state(walks.first + result.walks + i)
            for i in range(count)
        ]
        batch.start([seed for seed, _ in starts], b"".join(row for _, row in starts))
        while batch.steps < walks.steps and not batch.has_ended:
            self.report_progress()
            first_steps = [walk for part in batch.advance() for walk in self._count_steps(part)]
            for walk in first_steps:
                self._add_step_to_cross_check_sample(walk, batch.steps - 1)
            self._enforce_state_limit()
        self._report_pending_violation()
        self._sample_steps_for_cross_check()
        self._check_liveness()
        self._find_witnesses_of_possible_formulas()
        result.walks += count

    def _find_witnesses_of_possible_formulas(self) -> None:
        for walk in range(self.batch.size):
            if self._witnesses is None or not self._witnesses.needs_more_walks:
                return
            self.report_progress()
            self._witnesses.inspect_walk(self.batch.states_of_walk(walk))

    def _check_liveness(self) -> None:
        violated = {f.name for f in self.result.findings if f.kind is PropertyKind.LIVENESS}
        names = [name for name in self.system.liveness if name not in violated]
        if self._liveness is None or not names:
            return
        for walk, finding in self._liveness.find_violations(names):
            self.result.walks += 0 if self.keep_going else walk
            self.record_liveness_counterexample(finding)

    def _choose_seed_and_initial_state(self, walk: int) -> tuple[int, bytes]:
        """Return the random word of a walk, and its initial state."""
        drawn = hashlib.blake2b(f"{self.walks.seed}/{walk}".encode(), digest_size=16).digest()
        row = self._initial[int.from_bytes(drawn[8:], "little") % len(self._initial)]
        return int.from_bytes(drawn[:8], "little", signed=True), row

    def _count_steps(self, batch: Batch) -> list[int]:
        """Count some steps and their new targets. Return a walk for each action that is taken for
        the first time."""
        result, visited, first_steps = self.result, self._visited, list[int]()
        for i, count in enumerate(result.actions.values()):
            steps = ld(batch.counts, 3 * i)
            if steps and not count.transitions:
                first_steps.append(ld(batch.counts, 3 * i + 2))
            count.transitions += steps
            result.transitions += steps
        if self._counts_states:
            visited.reserve(visited.resident_count + batch.size)
            visited.insert(batch)
            visited.admit_all_candidates(bytes(visited.candidate_parents()))
            self._update_state_counts()
        return first_steps

    def _update_state_counts(self) -> None:
        if self._counts_states:
            inside = self.result.states = self._visited.within_constraint_count
            self.result.outside = self._visited.count - inside

    def _enforce_state_limit(self) -> None:
        if not self._counts_states:
            return
        if (
            self.limits.states is not None
            and self._visited.within_constraint_count > self.limits.states
        ):
            raise LimitReached(StopReason.STATES)
        if self._visited.count > MOST_KEPT:
            self._counts_states, self.result.at_least = False, True

    def _count_enabling_states(self) -> None:
        """Complete the statistics of the actions from the visited states. The states whose steps
        are not all computed for that count as the frontier."""
        result, visited, kernel = self.result, self._visited, self.kernel
        kernel.runner.disable_limits_and_clear_error()
        end = 0 if kernel.machine.x.asks_level else min(visited.count, MOST_EXPANDED)
        expanded, enabling = kernel.count_enabling_states(
            visited.keys.address, visited.parents.address, end
        )
        discovered = visited.action_counts()[2 * visited.source.action_count :]
        discovered[0] -= result.initial
        for i, count in enumerate(result.actions.values()):
            count.enabled_in = max(count.enabled_in, enabling[i], min(count.transitions, 1))
            count.discovered = max(count.discovered, discovered[i])
        result.frontier = max(0, result.states - expanded)
        result.at_least |= result.frontier > 0

    # --------------------------------------------------------------------------- violations
    def _report_violation(self, broken: list[ViolatedProperty], trail: Trail) -> None:
        """A violation ends the run only when the walks before its own have ended."""
        path = replay_path_in_evaluator(self.system, trail())
        if self.keep_going or not self._initial:
            self.record_violations(broken, lambda: path)
            self.fallback.drop_violated_properties(broken)
        else:
            self._violation = self.batch.current, broken, path
            raise WalkAbandoned

    def _report_pending_violation(self) -> None:
        if self._violation is not None:
            walk, broken, path = self._violation
            self.result.walks += walk
            self.record_violations(broken, lambda: path)

    # ----------------------------------------------------------------- translation validation
    def _add_step_to_cross_check_sample(self, walk: int, steps: int) -> None:
        """Remember what a walk has done after the given number of steps."""
        batch = self.batch
        if walk < batch.size:
            action = batch.action_at_step(walk, steps + 1)
            step = None if action < 0 else (action, batch.row(walk, steps + 1))
            self._sample.append(_SampledStep(batch.rows_up_to(walk, steps), step))

    def _sample_steps_for_cross_check(self) -> None:
        batch, random = self.batch, Random(self.result.walks)
        for _ in range(MOST if batch.steps and len(self._sample) < 2 * MOST else 0):
            walk, steps = random.randrange(batch.size), random.randrange(batch.steps)
            while batch.action_at_step(walk, steps) < 0:
                steps -= 1
            self._add_step_to_cross_check_sample(walk, steps)

    def _cross_check_with_evaluator(self) -> None:
        result, kernel = self.result, self.kernel
        if result.findings:
            return
        kernel.runner.disable_limits_and_clear_error()
        check, checked = CrossCheck(self.fallback, result.transitions), set[Row]()

        def compare(sampled: _SampledStep) -> None:
            row = sampled.rows[-1]
            state = TlaState(kernel.decode(row), len(sampled.rows))
            steps = check.compare_state(state, partial(kernel.compute_steps, row), expanded=True)
            check.compare_random_walk_step(state, steps, sampled.step)
            checked.add(row)

        size = sample_size(kernel, result.states, len(result.actions)) + len(result.actions)
        sample = [*{each.rows[-1]: each for each in self._sample}.values()][:size]
        with check.within_time_limit():
            check.compare_within_budget(
                (
                    kernel.decode(each.rows[-1]),
                    partial(self.batch.decode_rows_as_states, each.rows),
                    partial(compare, each),
                )
                for each in sample
            )
            check.compare_on_perturbed_states([kernel.decode(each.rows[-1]) for each in sample])
        result.cross_checked += len(checked)
        result.not_cross_checked = [*dict.fromkeys([*result.not_cross_checked, *check.left_out])]
