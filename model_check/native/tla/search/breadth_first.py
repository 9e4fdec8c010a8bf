"""Breadth-first search of a TLA+ model: the shared level loop and store, driving the kernel.

Memory limits, the disk, checkpoints and fingerprints are those of
:mod:`...search.level_loop`. The states hold numbers of values, and the tables of those
values stay in memory.
"""

from __future__ import annotations

from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING, Any

from .....spec.lang.errors import CheckpointError
from ....explore.property_checks import PropertyChecker, ViolatedProperty
from ....explore.search import LimitReached, Path, SearchContext, StopReason
from ....support.resources import Resources
from ....tla.evaluate.work_budget import DeadlineReached, check_deadline
from ....tla.system import TlaState, TlaSystem
from ...kernels.intrinsics import ld
from ...lower.fingerprints import Fingerprinter
from ...machine.interface import NEVER, Meta, Status
from ...machine.resident_memory import release_library_pages
from ...program.batch_store import build_store_program
from ...search import thin_levels
from ...search.batch_shard import Batch, BatchShard
from ...search.level_loop import LevelSearch
from ...search.memory_budget import resident_memory_bytes
from ...search.store import Shard
from ..kernel import layout as at
from ..kernel_loader import function_address
from ..kernel_parts import COLLECTOR, VIEW
from ..model_kernel import BUFFERED, ModelKernel, Row
from .cross_check import CrossCheck, SearchCrossCheck
from .cross_check_sample import choose_sample
from .evaluator_fallback import (
    EvaluatorFallback,
    Trail,
    engine_disagreement_error,
    replay_path_in_evaluator,
)
from .garbage_collector import GarbageCollector
from .graph import StateGraph
from .probes import KernelStepProbe
from .set_compression import SetCompressor
from .stored_states import LazyStates, StoredStates
from .view_order import ViewMergeDetector

if TYPE_CHECKING:
    from ...search.checkpoint import Header
    from .checkpoint_tables import CheckpointTables

__all__ = ["TlaSearch"]

NEEDS_MEMORY = "liveness checking needs all states in memory"
REKEYED = 64
"""A resumed search computes the keys of this many stored states again."""


class TlaSearch(LevelSearch[StoredStates]):
    """``room`` is the kernel's memory in bytes. With ``keeps_graph`` the steps between states are
    kept for liveness checking, for as long as all states are in memory.

    It implements :class:`...search.batch_shard.ReferenceEvaluator`. **Errors**
    NotCompilable, also from ``run``; MemoryError; CheckpointError; InternalError from ``run`` if
    the evaluator disagrees on a sample of states.
    """

    system: TlaSystem
    may_use_disk = True

    def __init__(
        self,
        system: TlaSystem,
        claims: PropertyChecker,
        context: SearchContext,
        *,
        resources: Resources,
        room: int,
        keeps_graph: bool = False,
    ) -> None:
        super().__init__(system, claims, context)
        self.kernel = kernel = ModelKernel(
            system, room, resources.threads, self._poll, is_saved=resources.checkpoint is not None
        )
        self.fallback = EvaluatorFallback(kernel, claims, self._report_violation)
        self._tables = self._open_checkpoint_tables(resources)
        if self._tables is None:
            kernel.heap.enable_item_sharing()
        kernel.choose_row_layout(reduced=True)
        kernel.program.narrows_loops = self._tables is None  # that adds constants of its own
        self.fallback.select_properties()
        if self._tables is not None:
            self._tables.remember_term_constants()
            kernel.narrow_loops()
        self.shard = self._create_store(resources)
        fresh = self.marks is None and not resources.resume
        self.graph = StateGraph(kernel, self.shard) if keeps_graph and fresh else None
        self.shard.freezes = self.marks is None and self.graph is None  # a graph reads all rows
        self.rivals = ViewMergeDetector(kernel, self.shard) if system.formulas.view else None
        if self.rivals is not None and not fresh:
            self.rivals.assume_distinct_states_merged()
        can_free = self.marks is None and self._tables is None  # a checkpoint appends the values
        self._collector = GarbageCollector(kernel, self.shard) if can_free else None
        can_compress = self._tables is None and self.graph is None  # a graph reads all sets at once
        self._compressor = SetCompressor(kernel.heap) if can_compress else None
        if can_free:  # where rounds end decides which blocks are reused, so runs must agree on it
            self.shard.clock = lambda: kernel.runner.total_work_units / 1e9
        self.witnesses: dict[int, int] = {}
        """For each action that was taken, a state that enables it."""
        self.expanded_end = 0
        """The states before this number belong to levels that are completely expanded."""
        self.cross_check: SearchCrossCheck | None = None
        self._first: Row = ()  # the first initial state, which decides the layout of keys
        self._violating_parent: int | None = None
        self._never_taken = list(range(kernel.action_count))

    def _open_checkpoint_tables(self, resources: Resources) -> CheckpointTables | None:
        folder = resources.checkpoint
        if folder is None:
            return None
        from ...search.checkpoint import read_header  # noqa: PLC0415  # few searches save
        from .checkpoint_tables import CheckpointTables  # noqa: PLC0415  # likewise

        tables = CheckpointTables(self.kernel, self.claims, folder)
        if resources.resume:
            tables.load(read_header(folder))
        return tables

    def _create_store(self, resources: Resources) -> BatchShard:
        kernel, seed = self.kernel, resources.fingerprint
        size = 0 if seed is None else resources.fingerprint_bits // 8
        program = build_store_program(kernel.row_words, kernel.key_words, kernel.action_count, size)
        marks = None
        if seed is not None and program.hash_multiplier_offset is not None:
            marks = Fingerprinter(program.key_packing, seed, size)
        code = program.load()
        if resources.memory_bytes is not None:
            code.switch_to_best_tier()  # later, the compiler's memory would count as the search's
            kernel.runner.optimises_early = True
            for part in (COLLECTOR, VIEW) if kernel.formulas.view else (COLLECTOR,):
                function_address(part[0])
            code.free_compiler_memory()
        kernel.allocate_buffers(program.record_words)
        shard = BatchShard(code, program, marks, kernel, self)
        self._set_up_storage_and_threads(code, StoredStates(kernel, shard), marks, resources)
        return shard

    def _poll(self) -> None:
        self.report_progress()

    def explore(self) -> None:
        try:
            with self.system.machine.translating_errors():
                super().explore()
        finally:
            self.kernel.pool.close()

    def _search_levels(self) -> None:
        try:
            super()._search_levels()
        except DeadlineReached:
            raise LimitReached(StopReason.TIME) from None

    def current_path(self) -> Path | None:
        return self.fallback.path_to_last_state()

    # ------------------------------------------------------------------------------- levels
    def _store_initial_states(self) -> None:
        kernel, shard = self.kernel, self.shard
        self.stored.starts = [[0]]
        self.checkpointer.start_new_files()
        self.fallback.calls += not kernel.buffer_initial_states()
        total = kernel.words[at.STEPS_USED]
        if total:
            (self._first,) = kernel.buffered_rows(0, 1)
            kernel.compile_view_and_symmetry_key(self._first)
        shard.meta[Meta.DEEPER] = self.limits.depth is None or self.limits.depth > 0
        self._set_shard_search_options()
        for first in range(0, total, BUFFERED):
            self._insert_initial_states(first, min(BUFFERED, total - first))
        self._deduplicate_against_disk()
        shard.counts[2 * shard.source.action_count] = 0  # no action has discovered them
        self._update_statistics()
        self.result.initial = shard.within_constraint_count

    def _insert_initial_states(self, first: int, count: int) -> None:
        self.shard.has_room_for(count)
        self._update_statistics()
        self.report_progress()
        self._reserve_memory_or_spill()
        batch = self.kernel.buffered_steps_as_batch(first, count)
        if batch is None:
            self.fallback.raise_view_key_error([*self.kernel.buffered_rows(first, count)], 1, list)
        self.shard.insert(batch)
        if self.rivals is not None:
            self.rivals.check_inserted_batch(batch)
        if not self.shard.base and (status := self.shard.admit_candidates()) is not Status.EDGE:
            self._end_search_for_status(self.shard, status)

    def _set_shard_search_options(self) -> None:
        limit = self.limits.states
        self.shard.meta[Meta.LIMIT] = NEVER if limit is None else limit

    def _expand_level(self) -> bool:
        self.kernel.unroll_loops_if_search_is_long()
        if self.rivals is not None:
            self.rivals.begin_level()
        self.kernel.set_tlcget_levels(self.result.depth, self.result.depth + 1)
        self._set_shard_search_options()
        return super()._expand_level()

    def _expand_round(self) -> tuple[Shard, Status] | None:
        if self._collector is not None:
            self._collector.collect_if_due()
        if self._compressor is not None:
            self._compressor.start_compressing_if_due()
        is_watched = self.rivals is not None and self.rivals.is_still_checking
        if self.archive is None and self.shard.is_at_thin_level and not is_watched:
            self._expand_small_levels_natively()
        with self.disk.stop_on_os_error():
            status = self.shard.expand()
        return None if status is Status.EDGE else (self.shard, status)

    def _expand_small_levels_natively(self) -> None:
        """Search without Python for as long as levels are thin, and nothing unusual happens."""
        kernel, result, stored = self.kernel, self.result, self.stored
        thin_levels.allow_multi_level_round(stored, result.depth, self.limits.depth, self._inside)
        if self.shard.meta[Meta.ONWARD] <= 0:
            return
        hooks = kernel.prepare_store_callbacks(result.depth, adds_edges=self.graph is not None)
        self.shard.expand_thin_levels(hooks, kernel.successor_batch_of_thread())
        self._inside = thin_levels.record_thin_level_sizes(stored, result, self._inside)
        self.expanded_end = self.shard.first
        kernel.set_tlcget_levels(result.depth, result.depth + 1)
        kernel.runner.raise_deferred_exception()

    def _after_level(self) -> None:
        self.expanded_end = self.starts[-1][0]
        self.stored.keep_sample_of_frontier()

    def _handle_violation_or_error(self, shard: Shard, status: Status) -> None:
        raise engine_disagreement_error(f"why the search stops ({status.name.lower()})")

    # -------------------------------------------------------------- what the shard asks for
    def expand_state(self, number: int) -> Batch:
        position = number - self.shard.first
        self.kernel.runner.call("clear_batch_records")
        self.fallback.expand_state_into_batch(
            self.stored.state(number), position, self.lazy_path_to(number)
        )
        return self.kernel.successor_batch_of_thread(position + 1)

    def is_within(self, number: int) -> bool:
        return self.fallback.is_within(self.stored.state(number), self.lazy_path_to(number))

    def check_state(self, number: int) -> bool:
        self._violating_parent = self.shard.parent(number) if len(self.starts) > 1 else None
        try:
            state = self.stored.state(number)
            violated = self.fallback.check_state(state, self.lazy_path_to(number))
        except (DeadlineReached, LimitReached, KeyboardInterrupt):
            self.shard.uncount_last_state()
            self._violating_parent = None
            raise
        self._violating_parent = None
        return violated

    def on_inserted(self, batch: Batch) -> None:
        for action in [a for a in self._never_taken if ld(batch.counts, 3 * a)]:
            self.note_enabling_state(action, self.shard.first + ld(batch.counts, 3 * action + 2))
        if self.graph is not None:
            self.graph.add_edges(batch)
        if self.rivals is not None:
            self.rivals.check_inserted_batch(batch)

    def note_enabling_state(self, action: int, number: int) -> None:
        self.witnesses[action] = number
        self._never_taken.remove(action)
        self.stored.retain_full_state(number)

    def lazy_path_to(self, number: int) -> Trail:
        return partial(self.stored.path, number)

    def _report_violation(self, broken: list[ViolatedProperty], trail: Trail) -> None:
        self.record_violations(broken, lambda: replay_path_in_evaluator(self.system, trail()))
        self.fallback.drop_violated_properties(broken)

    # ---------------------------------------------------------------------- memory and disk
    def _successor_generator_memory_bytes(self) -> int:
        """Under a memory limit the process is measured, since the kernel's tables grow unseen."""
        kernel_bytes = self.kernel.heap.used_bytes
        if self.resources.memory_bytes is None:
            return kernel_bytes
        used = self.shard.used_bytes()
        return max(kernel_bytes, resident_memory_bytes() - self.budget.base - used)

    def _move_to_disk(self) -> None:
        if not self.may_use_disk:
            raise LimitReached(StopReason.MEMORY, NEEDS_MEMORY)
        self._collector = None
        if self.rivals is not None:
            self.rivals.assume_distinct_states_merged()
        release_library_pages("llvmlite")  # the kernel may have been compiled by now
        if self.graph is not None:
            self.graph.discard()
            self.graph = None
        super()._move_to_disk()

    def _checkpoint_header_fields(self) -> dict[str, Any]:
        assert self._tables is not None
        assert self.archive is not None
        return self._tables.save(self.archive, self._first, self.witnesses)

    def _load_checkpoint(self, header: Header) -> None:
        assert self._tables is not None
        self._tables.require_unchanged_constants(header)
        if header.stride != self.key_bytes or len(header.shards) != 1:
            raise self._tables.checkpoint_mismatch_error("its states have another size")
        self._first = tuple(header.generator["first"])
        self.kernel.compile_view_and_symmetry_key(self._first)
        self.checkpointer.load(header, self.budget)
        self.shard.rebuild_table()
        self.expanded_end = header.starts[-2][0]
        for action, number in header.generator["witnesses"]:
            self.note_enabling_state(action, number)
        if not self._checkpoint_keys_match_recomputed():
            raise self._tables.checkpoint_mismatch_error("its states have other keys")

    def _checkpoint_keys_match_recomputed(self) -> bool:
        """Whether some loaded states get the keys that they were stored with."""
        kernel, stored = self.kernel, self.stored
        for number in range(0, stored.count, stored.count // REKEYED + 1):
            level = stored.level_of(number)
            kernel.set_tlcget_levels(max(1, level - 1), level)
            if kernel.encode_row_for_store(stored.row(number)) != self.shard.full_key(number):
                return False
        return True

    # ------------------------------------------------------------------------------ the end
    def _on_search_end(self, stop: BaseException | None) -> None:
        """Complete the statistics and, unless the search failed, validate it."""
        result, kernel = self.result, self.kernel
        kernel.runner.disable_limits_and_clear_error()
        kernel.pool.close()
        if self._violating_parent is not None and result.findings:
            self._recount_steps_up_to_state(self.shard, self._violating_parent)
        if len(self.starts) == 1:
            self.shard.counts[2 * self.shard.source.action_count] = 0
            result.initial = self.shard.within_constraint_count
        self._update_statistics()
        result.cut = bool(kernel.words[at.CUT])
        kernel.publish_order_dependent_lines()
        if self.is_abandoned:
            return
        if stop is None or (
            isinstance(stop, LimitReached) and stop.why not in (StopReason.MEMORY, StopReason.DISK)
        ):
            with self.disk.stop_on_os_error():
                self._keep_last_path_for_postconditions()
                if not result.findings:
                    self._cross_check_with_evaluator()

    def _close_store(self) -> None:
        if self.shard.base:  # `here` may be called after the files are closed
            states: list[TlaState] = []
            with suppress(OSError, CheckpointError):
                states = self.fallback.trail()
            self.fallback.trail = lambda: states
        super()._close_store()

    def _keep_last_path_for_postconditions(self) -> None:
        last = self.stored.last_state_within_constraints(len(self.result.levels))
        if last is None or not self.system.machine.model.postconditions:
            return
        values = [state.values for state in self.stored.path(last)]
        self.result.last_path = partial(self.system.path_through, values)

    def make_step_probe(self) -> KernelStepProbe:
        return KernelStepProbe(self.stored)

    def _cross_check_with_evaluator(self) -> None:
        result, stored = self.result, self.stored
        check = SearchCrossCheck(
            self.fallback, result.transitions, self.make_step_probe(), self.graph
        )
        sample = choose_sample(stored, result, self.witnesses, self.expanded_end)
        with check.within_time_limit(lambda: self._interrupted):
            check.run(sample, result.initial if len(self.starts) > 1 else None)
        self.cross_check = check
        result.cross_checked, result.not_cross_checked = len(check.checked), check.left_out
        result.expanded = [stored.state(n) for n in sample.inside if n < self.expanded_end]

    def finish(self) -> None:
        super().finish()
        if self.marks is None and not (self.shard.base or self.is_abandoned):
            self.result.expanded = LazyStates(self.stored)
            if self.kernel.formulas.group and not self.stored.packed:
                self.result.confirm_symmetry = self._verdict_holds_without_symmetry

    def _verdict_holds_without_symmetry(self) -> bool:
        """**Errors** DeadlineReached."""
        from .symmetry_closure import verdict_holds_without_symmetry  # noqa: PLC0415  # seldom needed

        def has_memory() -> bool:
            self.result.memory_bytes = max(self.result.memory_bytes, resident_memory_bytes())
            return resident_memory_bytes() < self.budget.limit

        assert self.cross_check is not None
        check = CrossCheck(self.fallback, self.result.transitions)
        sample = [*map(self.stored.row, self.cross_check.checked)]
        self.kernel.runner.look = check_deadline
        try:
            return verdict_holds_without_symmetry(check, self.shard, sample, has_memory)
        finally:
            self.kernel.runner.disable_limits_and_clear_error()
