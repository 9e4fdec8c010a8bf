"""A long search packs its states into a few words, for as long as nothing needs the evaluator.

Otherwise the level is rolled back, and the states go back into the shared store. If the layout was
at fault they are packed again with a better one. If not, the shared level loop continues, and
packing is tried again when there are several times as many states. This is the one specialised
search; docs/decisions/tla-kernel.md has the measurement.

Each step is memoised as the bits that it flips.
"""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING, Any

from ....explore.search import LimitReached, StopReason
from ...machine.interface import Meta
from ...machine.resident_memory import release_library_pages
from ...program.batch_store import CandidateStatus
from ...search import rounds
from ...search.batch_shard import Batch
from ...search.store import Shard
from ..heap import NotCompilable
from ..kernel import layout as at
from ..model_kernel import BUFFERED, MOST_NUMBERS
from .breadth_first import TlaSearch
from .evaluator_fallback import engine_disagreement_error, extend_lazy_path
from .probes import KernelStepProbe, PackedStepProbe
from .set_compression import drop_decompressed_copies

if TYPE_CHECKING:
    from ..packed.state_layout import Path
    from ..packed.store import PackedStore

__all__ = ["PackingSearch"]

WORTH_PACKING, FEWEST_PACKED = 1 << 27, 1 << 12
"""The work up to the end of the level, and the states, from which on packing is tried. If
levels have ceased to grow, the end may be near: then it takes PAUSE times that work."""
CHEAP_STEP, SOONER = 64, 16
"""With less work for each step, storing states takes most of the time, and the work does not count
that. States of one word are then packed this many times sooner."""
PAUSE = 4
WIDE = 512
"""Packing begins only at a level with this many states."""
MOST_LAYOUTS, FEWEST_WORDS = 8, 1


class PackingSearch(TlaSearch):
    """``whole``, ``growing`` and ``packed_width`` are what the ``failed_layouts`` have shown."""

    def __init__(self, *args: Any, **settings: Any) -> None:
        super().__init__(*args, **settings)
        self.whole: set[Path] = set()
        self.growing: set[Path] = set()
        self.packed_width, self.failed_layouts = FEWEST_WORDS, 0
        self._next_attempt = FEWEST_PACKED  # in states
        self._attempt: PackedStore | None = None  # the packed store, from before it is filled

    @property
    def packed(self) -> PackedStore | None:
        return self.stored.packed

    def make_step_probe(self) -> KernelStepProbe:
        return (
            PackedStepProbe(self.stored, self.packed) if self.packed else super().make_step_probe()
        )

    # ---------------------------------------------------------------------- the level loop
    def _begin_level(self) -> None:
        if self.packed is None:
            super()._begin_level()
            return
        self._inside = self.kernel.words[at.STATES]
        self.starts.append([self.packed.end_state_number])
        self.result.depth = len(self.result.levels)

    def _expand_level(self) -> bool:
        while self.packed or self._is_worth_packing_states():
            with suppress(NotCompilable):
                if self._expand_packed_level(self.packed or self._switch_to_packed_store()):
                    return self.result.states > self._inside
            if not self._switch_to_shared_store():
                self._next_attempt = PAUSE * self._inside
                break
        return super()._expand_level()

    def _poll(self) -> None:
        if self.packed:
            self._update_statistics()
        super()._poll()

    def _update_statistics(self) -> None:
        if self.packed is None:
            super()._update_statistics()
            return
        words, result = self.kernel.words, self.result
        result.outside = words[at.OUTSIDE]
        result.frontier = words[at.STATES] - self.packed.expanded
        rounds.record_state_and_action_counts(
            result, words[at.STATES], self._inside, self.packed.action_counts()
        )

    def _recount_steps_up_to_state(self, shard: Shard, position: int) -> None:
        if self.packed is None:
            super()._recount_steps_up_to_state(shard, position)

    # ------------------------------------------------------------------------------ packing
    def _is_worth_packing_states(self) -> bool:
        kernel, resources, shard = self.kernel, self.resources, self.shard
        if kernel.formulas.view or kernel.words[at.STEP_HOLDS] or kernel.machine.x.asks_level:
            return False
        if resources.checkpoint or resources.fingerprint is not None or self.graph or shard.base:
            return False
        if not self._inside:
            return False
        levels, end = self.result.levels[-2:], self._inside
        worth = WORTH_PACKING * (1 if levels[-1] > 1.1 * levels[0] else PAUSE)
        worth *= self.packed_width**2
        work = kernel.runner.total_work_units
        if self.packed_width == 1 and work < CHEAP_STEP * self.result.transitions:
            worth //= SOONER
        long = work * end >= worth * (end - levels[-1] or end)
        return long and end >= self._next_attempt and levels[-1] >= WIDE

    def _switch_to_packed_store(self) -> PackedStore:
        """Copy all states into a packed store. **Errors** NotCompilable."""
        from ..packed.store import PackedStore  # noqa: PLC0415  # a short search does without

        self._attempt = None
        packed = PackedStore(self.kernel, self.shard, self.packed_width, self.whole, self.growing)
        self._attempt = packed
        packed.pack_shard_states()
        self.stored.packed = packed
        self.shard.compress_and_free_table()
        release_library_pages("llvmlite")  # the shared store, which would do this, no longer grows
        return packed

    def _expand_packed_level(self, packed: PackedStore) -> bool:
        """Expand the frontier, and return whether that was done. If not, the level is rolled back,
        unless the search ends here. **Errors** NotCompilable."""
        result, limits = self.result, self.limits
        self._poll()
        drop_decompressed_copies(self.kernel.heap)
        at_limit = limits.depth is not None and result.depth >= limits.depth
        most = self._inside if at_limit else min(limits.states or MOST_NUMBERS, MOST_NUMBERS)
        frontier = range(self._inside - result.levels[result.depth - 1], self._inside)
        if not packed.expand_level(frontier, most):
            self._replay_halt_in_evaluator(
                packed, StopReason.DEPTH if at_limit else StopReason.STATES
            )
            return False
        for action, index in packed.find_enabling_states(frontier, self._never_taken).items():
            self.note_enabling_state(action, packed.state_number_at_index(index))
        self.expanded_end = self.starts[-1][0]
        self._update_statistics()
        result.depth = len(result.levels)
        return True

    def _replay_halt_in_evaluator(self, packed: PackedStore, limit: StopReason) -> None:
        """Show the evaluator what has halted the level. That usually ends the search, which saves
        unpacking all states. **Errors** LimitReached if nothing but a limit has."""
        halt = packed.level_halt_reason()
        for index in halt.stuck:
            self._report_deadlock_or_step_error(packed.state_number_at_index(index), stuck=True)
        for index, row in halt.suspects:
            number = packed.state_number_at_index(index)
            state = self.system.make_state(self.kernel.decode(row), self.result.depth + 1)
            self.fallback.check_state(state, extend_lazy_path(self.lazy_path_to(number), state))
        if halt.at_limit:
            raise LimitReached(limit)
        for index in halt.failed:
            self._poll()
            self._report_deadlock_or_step_error(packed.state_number_at_index(index), stuck=False)

    def _report_deadlock_or_step_error(self, number: int, *, stuck: bool) -> None:
        """Report a deadlock in a state, or raise the error in its steps or their constraint."""
        fallback, state, trail = self.fallback, self.stored.state(number), self.lazy_path_to(number)
        steps = fallback.list_steps(state, trail, stuck=stuck)
        for _, target in steps if self.kernel.formulas.within else ():
            fallback.is_within(target, extend_lazy_path(trail, target))

    # ---------------------------------------------------------------------------- unpacking
    def _switch_to_shared_store(self) -> bool:
        """Return to the shared store, and return whether another layout would do better."""
        packed, self._attempt = self._attempt, None
        if packed is None:
            return False
        at_fault = packed.needs_new_layout()
        self.whole |= packed.parts.paths_not_fitting_layout()
        self.growing |= packed.grouping.paths_of_sets_that_grew()
        self.packed_width <<= packed.parts.overflown
        self.failed_layouts += 1
        packed.release_expansion_tables()
        if self.packed:
            packed.roll_back()
            del self.result.levels[self.result.depth :]
            poll = (
                self.kernel.runner.disable_limits_and_clear_error()
            )  # neither store could be validated during the copy
            if self.shard.table is None:
                self.shard.reserve(self.shard.count)
            self._copy_to_shard(packed)
            self.kernel.runner.look = poll
            self.stored.packed = None
        packed.release()
        return at_fault and self.failed_layouts < MOST_LAYOUTS

    def _copy_to_shard(self, packed: PackedStore) -> None:
        """Append the levels that were found while packed. The states outside the constraints join
        the last of them."""
        shard, starts = self.shard, [start for (start,) in self.starts]
        for level in range(starts.index(packed.first_new), len(starts) - 1):
            parents, first, end = starts[level - 1 : level + 2]
            for number in range(first, end, BUFFERED):
                count = min(BUFFERED, end - number)
                self._append_batch_to_shard(
                    packed.unpack_states_within_constraints(number, count, parents),
                    CandidateStatus.INSIDE,
                )
            if end == starts[-1]:
                for batch in packed.unpack_states_outside_constraints():
                    self._append_batch_to_shard(batch, CandidateStatus.OUTSIDE)
            shard.begin_level(first)
        self.starts[-1] = [shard.count]
        packed.copy_counts_to(shard)
        if shard.within_constraint_count != self._inside or shard.meta[Meta.NEXT]:
            raise engine_disagreement_error("the number of packed states")

    def _append_batch_to_shard(self, batch: Batch | None, verdict: CandidateStatus) -> None:
        if batch is None:
            raise engine_disagreement_error("the key of a packed state")
        self.shard.has_room_for(batch.size)
        self._reserve_memory_or_spill()
        self.shard.insert(batch)
        self.shard.admit_all_candidates(bytes([verdict]) * self.shard.candidate_count)
