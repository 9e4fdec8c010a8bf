"""The batch interface between the state store and a successor generator that is a separate program.

A program generated from the IR has its successor generator compiled into it. The TLA+ kernel is
compiled once for all models, so it meets the store through batches:

1. ``expand`` turns some rows of the frontier into records of (row, parent, action).
2. The store inserts the records. Those that are new become *candidates*.
3. ``check`` evaluates the constraint and the invariants of all candidates.
4. The store counts the candidates in order, up to a limit or one that is undecided.

Steps 1 and 3 run on several threads. Batches are inserted in the order of the frontier, so states
get the numbers that one thread would give them. Whatever native code cannot show to be fine, a
state with an error or a deadlock for example, goes to the :class:`ReferenceEvaluator` one state
at a time.
"""

from __future__ import annotations

import time
from array import array
from collections.abc import Callable, Iterator, Sequence
from ctypes import Array, addressof, c_char, create_string_buffer, memmove, memset
from threading import Condition
from typing import Any, NamedTuple, Protocol

from ..lower.fingerprints import Fingerprinter
from ..machine.interface import NEVER, Meta, Status
from ..machine.runtime import CompiledProgram
from ..program.batch_store import (
    MOST_VERDICTS,
    THIN,
    CandidateStatus,
    StateStoreProgram,
    SuccessorGeneratorCallbacks,
)
from .store import STATES, Shard
from .store_interfaces import StateFiles

__all__ = [
    "Batch",
    "BatchShard",
    "BatchStore",
    "ReferenceEvaluator",
    "SuccessorGenerator",
]

ROUND_S = 0.05
"""A round ends after this time for each thread, so that limits, progress reports and checkpoints
stay timely."""
ROUND_CANDIDATES = MOST_VERDICTS
"""It also ends after this many new states, which are then still in the processor's cache."""
BATCH_RECORDS = 1 << 13
"""A batch should have about this many records."""
LEAST_BATCH, MOST_BATCH = 1 << 10, 1 << 13
"""The states of a batch, unless the generator has just failed on one of them."""
RECENT = 1 << 15
"""The newest states are not compressed: most duplicates equal one, and thin levels are among
them."""
SHARED_WINDOWS = 4
"""Several threads expand this many times more decompressed states in a round."""
VECTOR_BYTES = 64
"""Vector instructions may read this far beyond the last record."""


class Batch(NamedTuple):
    """The successors of the states before position ``end``, valid until the thread's next call.

    ``records`` is the address of ``size`` records without their hashes. ``counts`` is the address
    of three words for each action: its steps, the states that enable it, and the position of one.
    """

    records: int
    size: int
    counts: int
    end: int


class SuccessorGenerator(Protocol):
    """Native code that computes steps and properties. Memory is passed by address."""

    action_count: int

    def choose_thread_count(self, states: int) -> int:
        """Return how many threads should work on this many states."""
        ...

    def run_on_threads(self, task: Callable[[int], None], threads: int) -> None:
        """Call ``task`` with the number of each thread, in parallel, and wait for all."""
        ...

    def expand(self, thread: int, rows: int, parents: int, first: int, end: int) -> Batch:
        """Expand the rows from position ``first`` to ``end``, except those with a negative parent.
        The batch ends early where something needs the reference implementation."""
        ...

    def check(self, thread: int, rows: int, count: int, verdicts: int) -> None:
        """Write a :class:`CandidateStatus` of one byte for each of some rows."""
        ...


class ReferenceEvaluator(Protocol):
    """The search that owns the shard, with the reference implementation of the model. Its methods
    may end the search by raising."""

    def expand_state(self, number: int) -> Batch:
        """Check the steps out of one state of the frontier, and return its successors."""
        ...

    def is_within(self, number: int) -> bool:
        """Return whether a candidate satisfies the constraint."""
        ...

    def check_state(self, number: int) -> bool:
        """Check the invariants of a new state, and return whether it violates one."""
        ...

    def on_inserted(self, batch: Batch) -> None:
        """Called after each batch of the frontier is inserted, in order. The hash of each record
        has been replaced by the number of its state."""
        ...


class BatchStore(Shard):
    """A set of states that takes records in batches. It expands nothing by itself."""

    ACTION_BYTES = 4
    code: CompiledProgram
    source: StateStoreProgram

    def __init__(
        self,
        code: CompiledProgram,
        program: StateStoreProgram,
        marks: Fingerprinter | None,
    ) -> None:
        super().__init__(code, program, marks=marks)
        self.hash_records = code.function("hash_records")
        self._insert_batch = code.function("insert_batch")
        self._admit_checked = code.function("admit_checked_candidates")
        self._fetched = code.allocate(1)
        self.meta[Meta.SETTLED] = 0

    def _write_level_offsets(self) -> None:
        super()._write_level_offsets()
        self.meta[Meta.SETTLED] = self.resident_count

    def free_states_written_to_disk(self, files: StateFiles) -> None:
        self.places = 2 * STATES  # the generator's own tables may need the memory
        super().free_states_written_to_disk(files)

    # ---------------------------------------------------------------------------- insertion
    def has_room_for(self, records: int) -> bool:
        """Return whether this many records fit. If not, the shard asks to grow."""
        self.most_new = max(self.most_new, records)
        return bool(self.resident_count + records <= self.meta[Meta.ROOM])

    def insert(self, batch: Batch, *, hashed: bool = False) -> None:
        """Store the new states of a batch as candidates, and replace the hash of each record by the
        number of its state in memory. There must be room for all records."""
        self._insert_batch(
            self.keys, self.parents, self.acts, self.table, self.meta, self.counts, batch.records,
            batch.size, hashed, self.extra_state_memory, self.scratch,
        )  # fmt: skip

    def copy_stored_rows_for_batch(self, batch: Batch, first: int) -> int:
        """Return the address of one row for each record of an inserted batch: that of its state, if
        the number of that is at least ``first``. The rows are valid until the next call."""
        words = batch.size * self.source.packing.words + 1
        if len(self._fetched) < words:
            self._fetched = self.code.allocate(2 * words)
        self.code.function("copy_stored_rows_of_records")(
            self.keys, self.parents, self.extra_state_memory, batch.records, batch.size, first,
            self._fetched,
        )  # fmt: skip
        return self._fetched.address

    def candidate_parents(self) -> list[int]:
        """Return what the records of the candidates had in the place of a parent."""
        with self.code.view(
            self.parents, 4 * self.meta[Meta.SETTLED], 4 * self.candidate_count
        ) as view:
            return view.cast("i").tolist()

    def admit_all_candidates(self, verdicts: bytes) -> None:
        """Count all candidates, which are known to be new and to have these verdicts."""
        assert len(verdicts) == self.candidate_count
        self.meta[Meta.LIMIT], self.meta[Meta.DEEPER] = NEVER, 1
        memory = array("B", verdicts)
        self._admit_checked_candidates(memory.buffer_info()[0], len(memory))

    def _admit_checked_candidates(self, verdicts: int, count: int) -> Status:
        return Status(
            self._admit_checked(self.parents, self.acts, self.meta, self.counts, verdicts, count)
        )

    def _look_up_batch(self, batch: Batch) -> None:
        """Replace the hash of each record by the number of its state in memory, or by -1."""
        self.hash_records(batch.records, batch.size, self.scratch)
        self.code.function("look_up_state_numbers")(
            self.keys,
            self.parents,
            self.table,
            self.meta,
            batch.records,
            batch.size,
            self.extra_state_memory,
        )

    def find_state_numbers(self, rows: Sequence[bytes]) -> list[int]:
        """Return the number of the state that has the key of each row, or -1. All that is not in
        the table is read once. **Errors** OSError; CheckpointError for damage."""
        source, memory = self.source, self.code.allocate
        records = memory(source.record_words * len(rows) + 1)
        batch = Batch(records.address, len(rows), 0, 0)
        for i, row in enumerate(rows):
            memmove(records.address + 8 * source.record_words * i, row, len(row))

        def numbers_in(shard: BatchStore) -> list[int]:
            shard._look_up_batch(batch)
            return [
                records[source.record_words * i + source.packing.words] for i in range(len(rows))
            ]

        found, unlisted = [-1] * len(rows), self.count
        if self.table is not None:
            unlisted = base = self.base
            found = [n + base if 0 <= n < self.count - base else -1 for n in numbers_in(self)]
        if not unlisted:
            return found
        wanted = BatchStore(self.code, source, None)
        wanted.reserve(len(rows))
        wanted.insert(batch)
        read, first = array("q", [-1]) * wanted.resident_count, 0
        for keys, _, start, stop in self.read_chunks(0, unlisted):
            self.code.function("find_state_numbers_of_keys")(
                keys.address + start * source.stride, stop - start, first, read.buffer_info()[0],
                wanted.keys, wanted.parents, wanted.table, wanted.meta, wanted.extra_state_memory,
                wanted.scratch,
            )  # fmt: skip
            first += stop - start
        return [max(n, read[i]) for n, i in zip(found, numbers_in(wanted), strict=True)]


class BatchShard(BatchStore):
    """The only shard of a search whose successors come from a :class:`SuccessorGenerator`."""

    def __init__(
        self,
        code: CompiledProgram,
        program: StateStoreProgram,
        marks: Fingerprinter | None,
        generator: SuccessorGenerator,
        reference: ReferenceEvaluator,
    ) -> None:
        super().__init__(code, program, marks)
        self.generator, self._reference = generator, reference
        self._add_step_counts = code.function("add_step_counts")
        self._verdicts = code.allocate(MOST_VERDICTS // 8 + 1)
        self.batch_states = LEAST_BATCH
        self.blocked = False  # whether the next state needs the reference implementation
        self._round_start = 0  # the position at which the last round began
        self.clock: Callable[[], float] = time.monotonic  # in seconds; it ends rounds
        self._decompressed: tuple[Any, Any] | None = None  # the rows and parents of ``_window``

    # ---------------------------------------------------------------------------- expansion
    @property
    def is_at_thin_level(self) -> bool:
        """Whether the frontier is small and untouched, and the generator has not failed on it."""
        untouched = not (self.meta[Meta.NEXT] or self.blocked or self.first < self.freezer.count)
        return untouched and self.size <= THIN and self.batch_states >= LEAST_BATCH

    def expand_thin_levels(self, hooks: SuccessorGeneratorCallbacks, batch: Batch) -> None:
        """Search as many levels as :mod:`.thin_levels` has allowed in one native call. ``batch`` is
        the memory that the hooks fill. :meth:`expand` must follow, to do what is left."""
        words = array("q", hooks)
        self._round_start = 0
        self.code.function("expand_thin_levels")(
            self.keys, self.parents, self.acts, self.table, self.meta, self.counts, batch.records,
            batch.counts, self._verdicts, words.buffer_info()[0], self.extra_state_memory,
            self.scratch,
        )  # fmt: skip

    def expand(self, *, freezing: bool = True) -> Status:
        """Run one round: expand some states of the frontier, and check the new states unless they
        have to be compared with the disk first."""
        if self.blocked:
            self._expand_with_reference_evaluator()
        elif self.unexpanded_count:
            self._round_start = self.meta[Meta.NEXT]
            self.compression_task()()
            _ParallelExpansionRound(self, *self._frontier_addresses()).run()
        return Status.EDGE if self.base else self.admit_candidates()

    @property
    def _compressible_count(self) -> int:
        """Rows are wide, so they are compressed before they are expanded."""
        return self.count - RECENT

    def compress_and_free_table(self) -> None:
        """Compress the states and free the table, if there are many, because another store takes
        over. They can still be read and looked up; call :meth:`reserve` before an insertion."""
        end = self._compressible_count
        if self.freezes and self.freezer.reserve_if_worth_it(end, 1, is_idle=True):
            self.freezer.compress(self.keys, self.parents, end)
            self.release_table()

    def _load_next_batch(self) -> tuple[Any, Any]:
        """Compressed states are expanded from a window that has a whole batch. Where a batch ends
        decides the order of states, so it must not depend on when they were compressed."""
        at, level_end, (start, end) = self.expanded_count, self.first + self.size, self._window
        if at >= self.freezer.count:
            return super()._load_next_batch()
        if self._decompressed is None:  # a round ends with the window, and threads then wait
            has_threads = self.generator.choose_thread_count(self.size) > 1
            self._decompressed = self.freezer.allocate_buffers(SHARED_WINDOWS if has_threads else 1)
        buffers = self._decompressed
        if at < start or end < min(at + self.batch_states, level_end):
            count = self.freezer.decompress_into_buffers(
                buffers, self.keys, self.parents, at, level_end
            )
            start, end = self._window = at, at + count
        self.meta[Meta.FROM], self.meta[Meta.END] = self.first - start, end - self.first
        return buffers

    def _frontier_addresses(self) -> tuple[int, int]:
        """Return the addresses that the row and the parent at position 0 would have."""
        keys, parents = self._load_next_batch()
        offset = self.meta[Meta.FROM]
        return keys.address + offset * self.source.packing.size, parents.address + 4 * offset

    def _expand_with_reference_evaluator(self) -> None:
        batch = self._reference.expand_state(self.expanded_count)
        if self.has_room_for(batch.size):
            self.insert_batch_and_count_steps(batch, hashed=False)
            self.blocked, self._round_start = False, batch.end

    def insert_batch_and_count_steps(self, batch: Batch, *, hashed: bool) -> None:
        """Insert the next batch of the frontier, and count its steps."""
        self.insert(batch, hashed=hashed)
        self._add_step_counts(self.counts, batch.counts, self.generator.action_count, 1)
        self._reference.on_inserted(batch)
        self.meta[Meta.NEXT] = batch.end

    def recount_steps(self, end: int) -> None:
        """Count the steps of the last round only up to this position."""
        if not self._round_start < end < self.meta[Meta.NEXT]:
            return
        last, self.meta[Meta.NEXT] = self.meta[Meta.NEXT], end
        rows, parents = self._frontier_addresses()
        self.meta[Meta.NEXT] = last
        counts, first = self.code.allocate(2 * self.source.action_count), end
        memmove(counts.address, self.counts.address, 16 * self.source.action_count)
        while first < last:
            stop = min(last, first + LEAST_BATCH)
            batch = self.generator.expand(0, rows, parents, first, stop)
            if batch.end == first:
                return  # the generator needed smaller batches here: keep the count of the round
            self._add_step_counts(counts, batch.counts, self.generator.action_count, -1)
            first = batch.end
        memmove(self.counts.address, counts.address, 16 * self.source.action_count)
        self.meta[Meta.NEXT] = end

    # ----------------------------------------------------------------------------- checking
    def admit_candidates(self) -> Status:
        """Check and count the candidates that have not been struck out."""
        self._bits = None
        if self.meta[Meta.STRUCKS]:
            self.code.function("drop_candidates_found_on_disk")(
                self.keys, self.parents, self.acts, self.meta
            )
            self.meta[Meta.STRUCKS] = 0
            self.rebuild_table()
        status = Status.EDGE
        while status is Status.EDGE and (count := min(self.candidate_count, ROUND_CANDIDATES)):
            self._check_candidate_states(count)
            status = self._admit_with_reference_evaluator(count)
        return status

    def _check_candidate_states(self, count: int) -> None:
        generator, size, verdicts = self.generator, self.source.packing.size, self._verdicts.address
        first = self.meta[Meta.SETTLED]
        rows = self.keys.address + first * size
        if self.marks is not None:
            rows = self.reached.address + (first - self.meta[Meta.FRESH]) * size
        threads = generator.choose_thread_count(count)
        chunks = iter([*divide_into_shrinking_chunks(count, threads)])  # threads share no generator

        def check(thread: int) -> None:
            for x in chunks:
                generator.check(thread, rows + x.start * size, len(x), verdicts + x.start)

        generator.run_on_threads(check, threads)

    def _admit_with_reference_evaluator(self, count: int) -> Status:
        """Count candidates that have verdicts. Return early after a violation, because a search
        that keeps going no longer checks that invariant."""
        first = self.count
        while True:
            done = self.count - first
            status = self._admit_checked_candidates(self._verdicts.address + done, count - done)
            if status is not Status.FAILED:
                return status
            number = self.count
            verdict = (
                CandidateStatus.INSIDE
                if self._reference.is_within(number)
                else CandidateStatus.OUTSIDE
            )
            memset(self._verdicts.address + number - first, verdict, 1)
            status = self._admit_checked_candidates(self._verdicts.address + number - first, 1)
            if status is not Status.EDGE or self._reference.check_state(number):
                return status

    def uncount_last_state(self) -> None:
        """Make the last state a candidate again, because a limit has cut its check short. A
        checkpoint must not have it: the resumed search would never check it."""
        meta = self.meta
        if not self.is_outside_constraint(self.count - 1):
            position = meta[Meta.SETTLED] - 1 + meta[Meta.BEFORE] - meta[Meta.FRESH]
            with self.code.view(self.acts, self.ACTION_BYTES * position, self.ACTION_BYTES) as view:
                self.counts[2 * self.source.action_count + view.cast("i")[0]] -= 1
            meta[Meta.INSIDE] -= 1
        meta[Meta.SETTLED] -= 1


def divide_into_shrinking_chunks(count: int, threads: int) -> Iterator[range]:
    """Divide some states so that threads finish together (guided self-scheduling).

    >>> [len(chunk) for chunk in divide_into_shrinking_chunks(13_000, 2)]
    [3072, 2048, 1024, 1024, 1024, 1024, 1024, 1024, 1024, 712]
    """
    first, least = 0, min(LEAST_BATCH, -(-count // threads))
    while first < count:
        share = (count - first) // (2 * threads) // LEAST_BATCH * LEAST_BATCH
        end = count if threads == 1 else min(count, first + max(least, share))
        yield range(first, end)
        first = end


class _WaitingBatch(NamedTuple):
    """A batch that was to end at ``end``, with the memory that it needs to stay valid."""

    batch: Batch
    end: int
    memory: tuple[Array[c_char], ...] = ()


class _ParallelExpansionRound:
    """Threads expand consecutive batches of the frontier, which are inserted in order.

    A thread that finishes out of turn leaves a copy of its batch in a reorder buffer, and expands
    the next. The round stops at the first batch that ends early or does not fit. Later batches are
    discarded, and the next round computes them again.
    """

    def __init__(self, shard: BatchShard, rows: int, parents: int) -> None:
        self.shard, self.rows, self.parents = shard, rows, parents
        self.assigned, self.end = shard.meta[Meta.NEXT], shard.meta[Meta.END]
        states = self.end - self.assigned
        narrowed = shard.batch_states < LEAST_BATCH
        self.threads = 1 if narrowed else shard.generator.choose_thread_count(states)
        self.most_states = -(-states // self.threads)
        self.most_held = shard.resident_count + ROUND_CANDIDATES
        # Threads wait for each other at the end, which matters less in a longer round.
        self.deadline_s = shard.clock() + ROUND_S * self.threads * min(self.threads, 2)
        self.stopped = False
        self.turn = Condition()
        self.waiting: dict[int, _WaitingBatch] = {}  # by the position of its first state

    def run(self) -> None:
        self.shard.generator.run_on_threads(self._expand_and_insert_batches, self.threads)

    def _expand_and_insert_batches(self, thread: int) -> None:
        shard, turn = self.shard, self.turn
        try:
            with turn:
                first, end = self._claim_next_batch()
            while first < end:
                batch = shard.generator.expand(thread, self.rows, self.parents, first, end)
                if self.threads > 1:  # one thread hashes while it inserts, in one pass
                    shard.hash_records(batch.records, batch.size, shard.scratch)
                with turn:
                    self._insert_or_leave_waiting(batch, first, end)
                    turn.notify_all()
                    while len(self.waiting) > self.threads and not self.stopped:
                        turn.wait()
                    first, end = self._claim_next_batch() if self._should_continue() else (end, end)
        except BaseException:
            with turn:
                self.stopped = True
                turn.notify_all()
            raise

    def _insert_or_leave_waiting(self, batch: Batch, first: int, end: int) -> None:
        """If it is this batch's turn, insert it and those that have waited for it."""
        shard = self.shard
        is_next = shard.meta[Meta.NEXT] == first
        self.waiting[first] = _WaitingBatch(batch, end) if is_next else self._copy(batch, end)
        while not self.stopped and (first := shard.meta[Meta.NEXT]) in self.waiting:
            ready = self.waiting.pop(first)
            self.stopped = not self._insert(ready.batch, first, ready.end)

    def _copy(self, batch: Batch, end: int) -> _WaitingBatch:
        records, counts = memory = (
            _copy_words(batch.records, batch.size * self.shard.source.record_words),
            _copy_words(batch.counts, 3 * self.shard.generator.action_count),
        )
        moved = batch._replace(records=addressof(records), counts=addressof(counts))
        return _WaitingBatch(moved, end, memory)

    def _claim_next_batch(self) -> tuple[int, int]:
        """Return the range of the next batch, which is empty if nothing is left."""
        first = self.assigned
        self.assigned = min(self.end, first + min(self.shard.batch_states, self.most_states))
        return first, self.assigned

    def _should_continue(self) -> bool:
        shard = self.shard
        if self.stopped or self.assigned == self.end or shard.clock() > self.deadline_s:
            return False
        if self.end < min(shard.size, self.assigned + shard.batch_states):
            return False  # the next batch goes beyond the window
        return bool(
            shard.resident_count <= min(self.most_held, shard.meta[Meta.ROOM] - shard.most_new)
        )

    def _insert(self, batch: Batch, first: int, end: int) -> bool:
        """Insert a batch and choose the size of the next. Return whether all of it was done."""
        shard = self.shard
        if not shard.has_room_for(batch.size):
            return False
        shard.most_new = max(shard.most_new, self.threads * batch.size)
        shard.insert_batch_and_count_steps(batch, hashed=self.threads > 1)
        if batch.end < end:  # narrow down the state at which the generator fails
            shard.blocked = end - batch.end == 1
            shard.batch_states = max(1, min(end - batch.end, LEAST_BATCH) >> 3)
            return False
        fitting = BATCH_RECORDS * (end - first) // (batch.size + 1) // LEAST_BATCH * LEAST_BATCH
        shard.batch_states = min(2 * shard.batch_states, max(LEAST_BATCH, fitting), MOST_BATCH)
        return True


def _copy_words(address: int, words: int) -> Array[c_char]:
    copy = create_string_buffer(8 * words + VECTOR_BYTES)
    memmove(copy, address, 8 * words)
    return copy
