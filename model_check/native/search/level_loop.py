"""The level loop of native breadth-first search, shared by both successor generators.

The loop expands one level at a time, in rounds. Between two rounds it reports progress, enforces
the limits, moves states to disk when memory is full, and saves checkpoints. A subclass supplies the
shards, which know how to expand their states: :mod:`.program_search` for a program generated from
the IR, and :mod:`..tla.search.breadth_first` for the TLA+ kernel, through the interface of
:mod:`.batch_shard`.
"""

from __future__ import annotations

import time
import weakref
from abc import abstractmethod
from dataclasses import replace
from typing import TYPE_CHECKING, Any, Generic, TypeVar

from ...explore.fingerprint_statistics import FingerprintStatistics
from ...explore.search import NOT_VALIDATED, LimitReached, Search, StopReason
from ...support.interruption import deferred_interrupts
from ...support.resources import Resources
from ..machine.interface import Meta, Status
from . import rounds
from .checkpointer import Checkpointer
from .disk_store import DiskStore
from .memory_budget import MemoryBudget, resident_memory_bytes
from .store import Shard
from .stored_levels import StoredLevels
from .thread_pool import ShardThreads

if TYPE_CHECKING:
    from ..lower.fingerprints import Fingerprinter
    from ..machine.runtime import Code
    from .checkpoint import Header

__all__ = ["LevelSearch"]

S = TypeVar("S", bound=StoredLevels)
SHED_BYTES = 16 << 20
"""When the states take this much memory, the compiler frees what it can."""
OVERDUE_S = 0.3
"""For this long after the time limit or Ctrl-C, a search tries to reach the end of a round."""


class _DeferredInterrupt(KeyboardInterrupt):
    """A Ctrl-C that has waited for a progress report. Any other may find the store half changed,
    or with a violation that is not reported yet, so no checkpoint is saved for it."""


class LevelSearch(Search, Generic[S]):
    """A breadth-first search over shards. A subclass calls :meth:`_set_up_storage_and_threads`
    before it runs."""

    stored: S

    def _set_up_storage_and_threads(
        self, code: Code, stored: S, marks: Fingerprinter | None, resources: Resources
    ) -> None:
        self.code, self.stored, self.marks, self.resources = code, stored, marks, resources
        self.key_bytes = stored.shards[0].source.packing.size
        self.budget = MemoryBudget(resources.memory_bytes)
        self.team = ShardThreads(1)
        self.disk = DiskStore(resources, code, self.key_bytes)
        self.archive = self.disk.archive
        # A weak reference avoids a cycle, so the memory of a search is freed with the search.
        self.checkpointer = Checkpointer(weakref.proxy(self), stored, self.disk, resources)
        self._inside = 0  # states within the constraint when the level began
        self._interrupted_at_s: float | None = None
        self.is_abandoned = False
        """Whether the search has ended within a change of its store, which cannot be read then."""

    @property
    def shards(self) -> list[Shard]:
        return self.stored.shards

    @property
    def starts(self) -> list[list[int]]:
        """For each level reached so far, the number of its first state in each shard."""
        return self.stored.starts

    # --------------------------------------------------------------- what a subclass supplies
    @abstractmethod
    def _store_initial_states(self) -> None:
        """Store, check and count the initial states, as the only level."""

    @abstractmethod
    def _load_checkpoint(self, header: Header) -> None:
        """Fill the shards from a checkpoint. **Errors** CheckpointError."""

    @abstractmethod
    def _checkpoint_header_fields(self) -> dict[str, Any]:
        """Return the fields of a checkpoint header that depend on the successor generator."""

    @abstractmethod
    def _set_shard_search_options(self) -> None:
        """Tell new shards what to check, and how many states to expand in a round."""

    @abstractmethod
    def _handle_violation_or_error(self, shard: Shard, status: Status) -> None:
        """Explain why native code stopped, other than for a limit."""

    def _adopt_states_of_earlier_attempt(self) -> bool:
        """Take over the states of an earlier attempt, and return whether there was one."""
        return False

    def _after_round(self) -> None:
        """Called whenever new states have been counted."""

    def _after_level(self) -> None:
        """Called when all states of a level have been expanded."""

    def _on_search_end(self, stop: BaseException | None) -> None:
        """Called when the search has ended, while its files are still open. ``stop`` is the
        exception that ended it."""

    def _close_store(self) -> None:
        self.disk.close()

    def _successor_generator_memory_bytes(self) -> int:
        """Return the memory that the successor generator uses besides the shards."""
        return 0

    # --------------------------------------------------------------------------- the search
    def explore(self) -> None:
        with deferred_interrupts(self._set_interrupt_flag):
            try:
                self._search_and_checkpoint()
            except BaseException as stop:
                self._on_search_end(stop)
                raise
            else:
                self._on_search_end(None)
                if self._interrupted:  # after the last batch
                    raise KeyboardInterrupt
            finally:
                self.team.close()
                self.result.disk_bytes = self.disk.used_bytes(self.shards)
                self._close_store()

    def _search_and_checkpoint(self) -> None:
        """Run the search. Save a checkpoint if a limit stops it, or liveness is to be checked."""
        try:
            # A checkpoint needs an intact store, however long that takes.
            self.code.poll = self._abandon_if_overdue if self.archive is None else None
            try:
                self._search_levels()
            finally:
                self.code.poll = None
            if self.archive is not None and self.claims.liveness:
                self.checkpointer.mark_resume_point()
                self._save_checkpoint()
                self.report_progress()
        except (LimitReached, _DeferredInterrupt) as stop:
            disk_full = isinstance(stop, LimitReached) and stop.why is StopReason.DISK
            if self.archive is not None and self.checkpointer.progress and not disk_full:
                self._save_checkpoint()
            raise

    def _search_levels(self) -> None:
        if self.resources.resume:
            self._resume()
        elif not self._adopt_states_of_earlier_attempt():
            self._store_initial_states()
            self._begin_level()
        while self._expand_level():
            self._begin_level()

    def _begin_level(self) -> None:
        """Make the states that were found last the frontier."""
        self._inside = sum(s.within_constraint_count for s in self.shards)
        for shard, start in zip(self.shards, self.starts[-1], strict=True):
            shard.begin_level(start)
        self.starts.append([s.count for s in self.shards])
        self.result.depth = len(self.result.levels)

    def _expand_level(self) -> bool:
        """Expand the frontier, and return whether that found a new level."""
        result = self.result
        depth_limit = self.limits.depth
        deeper = int(depth_limit is None or result.depth < depth_limit)
        for shard in self.shards:
            shard.meta[Meta.DEEPER] = deeper
        while any(s.unexpanded_count for s in self.shards):
            if self.archive is not None and not any(s.candidate_count for s in self.shards):
                self.checkpointer.mark_resume_point()
            self._update_statistics()
            self.report_progress()
            self._reserve_memory_or_spill()
            if self.checkpointer.is_due:
                self._deduplicate_against_disk()
                self.checkpointer.mark_resume_point()
                self._save_checkpoint()
            stopped = self._expand_round()
            self._after_round()
            if stopped is not None:
                self._end_search_for_status(*stopped)
        self._deduplicate_against_disk()
        self._after_level()
        self._update_statistics()
        result.depth = len(result.levels)
        return sum(s.within_constraint_count for s in self.shards) > self._inside

    def _expand_round(self) -> tuple[Shard, Status] | None:
        """Expand some states of each shard. Return the first shard that stopped, and why."""
        return rounds.expand_round(self.shards, self.team, self.limits.states)

    def _update_statistics(self) -> None:
        rounds.update_statistics(self.result, self.shards, self._inside)

    def _end_search_for_status(self, shard: Shard, status: Status) -> None:
        """End the search where native code stopped. **Errors** LimitReached, and those of
        :meth:`_handle_violation_or_error`."""
        self.code.poll = None  # a violation is reported, however late it is
        if status in (Status.STATES, Status.DEPTH, Status.BROKEN):
            self._recount_steps_up_to_state(shard, shard.meta[Meta.SOURCE])
        self._update_statistics()
        if status is Status.STATES:
            raise LimitReached(StopReason.STATES)
        if status is Status.DEPTH:
            raise LimitReached(StopReason.DEPTH)
        self._handle_violation_or_error(shard, status)

    def _recount_steps_up_to_state(self, shard: Shard, position: int) -> None:
        """Count the steps of the frontier up to one state, and not those of the rest of its batch,
        as the interpreter does. That is defined only for a single shard in memory."""
        if len(self.shards) == 1 and not shard.base:
            shard.recount_steps(position + 1)

    def _set_interrupt_flag(self) -> None:
        self._interrupted_at_s = time.monotonic()

    @property
    def _interrupted(self) -> bool:
        return self._interrupted_at_s is not None

    def _abandon_if_overdue(self) -> None:
        """End a search that should have stopped, but is still sorting, rehashing, re-encoding or
        compiling. **Errors** LimitReached, KeyboardInterrupt."""
        at_s, limit_s = self._interrupted_at_s, self.limits.seconds
        if at_s is not None and time.monotonic() > at_s + OVERDUE_S:
            self.is_abandoned = True
            raise KeyboardInterrupt
        if limit_s is not None and self.elapsed_s() > limit_s + OVERDUE_S:
            self.is_abandoned = True
            raise LimitReached(StopReason.TIME, NOT_VALIDATED)

    def report_progress(self) -> None:
        if self._interrupted:
            raise _DeferredInterrupt
        try:
            super().report_progress()
        except KeyboardInterrupt:
            raise _DeferredInterrupt from None

    def finish(self) -> None:
        result, resources = self.result, self.resources
        result.depth = len(result.levels)
        result.memory_bytes = max(
            self.budget.peak, resident_memory_bytes()
        )  # LLVM may have run since
        if resources.fingerprint is not None:
            result.fingerprint = FingerprintStatistics(
                bits=None if self.marks is None else self.marks.bits,
                asked_bits=resources.fingerprint_bits,
                key_bytes=self.key_bytes,
                seed=resources.fingerprint,
                kept=sum(s.count for s in self.shards),
            )
        nothing_left = result.halted or not self.claims.liveness
        if self.archive is not None and result.stopped is None and nothing_left:
            result.checkpoint = None
            self.archive.close_and_delete_checkpoint()

    # ---------------------------------------------------------------------- memory and disk
    def _reserve_memory_or_spill(self) -> None:
        """Make room for one more batch in each shard, if necessary by moving all states to disk.
        **Errors** LimitReached."""
        used = rounds.used_bytes(self.shards)
        self.budget.update_peak(used)
        if (
            used + self._successor_generator_memory_bytes() > SHED_BYTES
            and self.code.free_compiler_memory()
        ):
            self.budget.measure_process_overhead(used)
        if self._try_reserve_next_batch():
            return
        if self.marks is None and any(s.resident_count for s in self.shards):
            self._move_to_disk()
            if self._try_reserve_next_batch():
                return
        raise LimitReached(StopReason.MEMORY)

    def _try_reserve_next_batch(self) -> bool:
        return rounds.try_reserve_memory_for_batch(
            self.shards, self.team, self.budget, self._successor_generator_memory_bytes()
        )

    def _move_to_disk(self) -> None:
        """Write all states to disk, and continue with none in memory. **Errors** LimitReached."""
        self._deduplicate_against_disk()
        self.disk.spill_states(self.shards)
        self.checkpointer.mark_resume_point()

    def _deduplicate_against_disk(self) -> None:
        """Drop the candidates that are on disk, and check the others (delayed duplicate detection).
        **Errors** as :meth:`_end_search_for_status`."""
        shards = self.shards
        if not any(s.base for s in shards):
            return
        with self.disk.stop_on_os_error():
            self.team.run_each(self.disk.drop_candidates_already_on_disk, shards)
        statuses = rounds.admit_candidates(shards, self.team, self.limits.states)
        self._after_round()
        if (stopped := rounds.choose_stopped_shard(shards, statuses)) is not None:
            self._end_search_for_status(*stopped)

    # -------------------------------------------------------------------------- checkpoints
    def _save_checkpoint(self) -> None:
        self.checkpointer.save(self._inside, self._checkpoint_header_fields)

    def _resume(self) -> None:
        """Continue from the checkpoint. **Errors** CheckpointError."""
        from .checkpoint import read_header  # noqa: PLC0415  # few searches need files

        assert self.archive is not None
        header = read_header(self.archive.folder)
        self._load_checkpoint(header)
        self._start_s -= header.seconds
        if self.limits.seconds is not None:
            self.limits = replace(self.limits, seconds=self.limits.seconds + header.seconds)
        self._resume_partly_expanded_level(header.levels)

    def _resume_partly_expanded_level(self, levels: list[int]) -> None:
        """Continue where the shards say. They have been filled with levels of these sizes."""
        result = self.result
        for shard, start, end in zip(self.shards, *self.starts[-2:], strict=True):
            shard.begin_level(start, end, int(shard.meta[Meta.NEXT]))
        self._set_shard_search_options()
        result.initial, result.levels = sum(levels[:1]), list(levels)
        result.depth = len(self.starts) - 1  # as it was when the level began
        self._inside = sum(levels[: result.depth])
        self.checkpointer.mark_resume_point()
