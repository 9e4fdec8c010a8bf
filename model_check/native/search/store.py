"""The state store of one shard: the states' keys, their parents, and a hash table over the keys.

Address space for keys is reserved far ahead, because unwritten pages cost nothing. A full table is
freed and then rebuilt from the keys, so two tables never exist at once.

The first ``base`` states may be on disk only (see :mod:`..kernels.delayed_duplicate_detection`).
State numbers include them, and the counters of :class:`~..machine.interface.Meta` do not. Sizes are
in bytes.
"""

from __future__ import annotations

import sys
from array import array
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import TYPE_CHECKING, Any, cast

from ....spec.lang.errors import InternalError
from ...support.background import BackgroundCall
from ..lower.fingerprints import Fingerprinter
from ..machine.interface import APART, BUCKET, NEVER, SORTED_BITS, TRAILED, Meta, Status
from ..machine.runtime import Code
from .compressed_states import CompressedStates
from .size_estimation import estimate_remaining_states

if TYPE_CHECKING:
    from ..program.source import Source
    from .store_interfaces import ProgramBufferSizes, StateFiles

__all__ = ["NEVER", "OUTSIDE", "Part", "Shard"]

OUTSIDE = 1 << 31
"""Subtracted from the parent of a state outside the constraint, which makes it negative."""

STATES = 1 << 16
"""The initial capacity, in states."""
SLOT = 64 / BUCKET
FULL = 0.85
"""The highest load factor of the table. Beyond it, probe sequences become long."""
BRIM = 0.98
"""The load factor if all inboxes are full of new states, which is rare."""
GROWTH = 2.0
SLOW_GROWTH = 1.25
"""The usual and the least growth factor of the table. Its last growth may be by both together."""
NEARLY = 0.95
FEWEST = 1.1
"""A table is not rebuilt to grow by less than this factor."""
MARGIN = 1.1
"""The safety factor on the forecast number of states."""
SMALL = 1 << 20
"""A table with fewer slots grows twice at once, since time matters more than its memory."""
MOST_PLACES = (1 << 31) - 1
MOST_HELD = OUTSIDE - 1
"""The most states of one shard in memory. With more, they go to disk."""
BITS = 4
"""The bits per candidate in the filter that rules out most states on disk as duplicates."""
WINDOW = 1 << 16
"""The number of states that are read from disk at once."""

LONG = 1 << 20
"""A call of native code for more states than this would delay a time limit or Ctrl-C."""

Part = tuple[Any, Any, int, int]
"""A chunk of states: their keys, their parents, and the range within these."""


class Shard:
    """One of ``shards`` partitions of the store. Each outbox holds at most ``box`` records."""

    ACTION_BYTES = 1
    """The size of the action that is credited with a state of the level being built."""

    def __init__(
        self,
        code: Code,
        source: ProgramBufferSizes,
        number: int = 0,
        shards: int = 1,
        box: int = 0,
        marks: Fingerprinter | None = None,
    ) -> None:
        self.code = code
        self.source = source
        self.marks = marks
        self.number = number
        self.shards = shards
        most = self.most_new = source.states_per_batch * source.max_successors
        self.box = max(box, 2 * most) if shards > 1 else 0  # a batch must fit into one
        self.room = STATES
        self.places = 2 * STATES
        self._widest = 0  # the largest level so far, whose action labels take memory
        self._before = [0, 0]  # states of the levels before
        self.base = 0
        self.past = 0  # states that have left the table, see :mod:`..program.sweep_line`
        self._stale = False  # whether the table lacks states that it must have
        self.first = 0  # the number of the first state of the level that is expanded
        self.size = 0  # the size of that level
        self.files: StateFiles | None = None
        self.window = WINDOW
        self._bits: Any = None  # the filter of candidates, with _of bits
        self._of = 0
        self._window = (0, 0)  # the numbers of the states that were read last
        self._read: tuple[Any, Any] = (None, None)  # their keys and parents
        memory = code.allocate
        self.keys: Any = memory(self._words_for_keys(self.room))  # or fingerprints, with keys of:
        self.parents: Any = memory(self.room + 1, half=True)
        self.front: Any = None  # the level that is expanded
        self.front_parents: Any = None
        self.reached: Any = None  # and the level being built
        if marks is not None:
            self.front = memory(2)
            self.reached = memory(self._next_level_key_word_count())
        self.freezer = CompressedStates(code, source.stride)
        self.freezes = False
        self.acts = memory(self.room * self.ACTION_BYTES // 8 + 1)
        self.table = memory(self._hash_table_word_count())
        self.meta = memory(Meta.TRAIL + 1 + 2 * TRAILED)
        self.counts = memory(5 * source.action_count)
        self.boxes = memory(max(1, self.shards * self.box * source.record_words))
        self.sent = memory(shards)
        self.scratch = memory(source.scratch_words)
        self._rehash = code.function("rehash")
        if marks is None:
            self._mark = code.function("add_candidates_to_bloom_filter")
            self._sift = code.function("mark_duplicates_of_disk_states")
            self._summed = code.function("checksum_keys")
        meta = self.meta
        meta[Meta.SHARD] = number
        meta[Meta.SHARDS] = shards
        meta[Meta.BOX] = self.box if shards > 1 else most
        meta[Meta.LIMIT] = NEVER
        meta[Meta.SETTLED] = NEVER
        meta[Meta.DEEPER] = 1
        if marks is not None:
            assert source.hash_multiplier_offset is not None
            multipliers = marks.signed_hash_multipliers()
            for i, factor in enumerate(multipliers, start=source.hash_multiplier_offset):
                self.scratch[i] = factor
        self._write_capacity_to_meta()

    # ---------------------------------------------------------------------------- figures
    @property
    def count(self) -> int:
        """The number of stored states, without candidates."""
        return self.base + int(min(self.meta[Meta.COUNT], self.meta[Meta.SETTLED]))

    @property
    def resident_count(self) -> int:
        """The number of states in memory, with candidates."""
        return int(self.meta[Meta.COUNT])

    @property
    def within_constraint_count(self) -> int:
        """The number of states within the constraint."""
        return int(self.meta[Meta.INSIDE])

    @property
    def unexpanded_count(self) -> int:
        """The number of states of the level that are still to be expanded."""
        return self.size - int(self.meta[Meta.NEXT])

    @property
    def expanded_count(self) -> int:
        """The number of states before the next one to expand."""
        return self.first + int(self.meta[Meta.NEXT])

    def action_counts(self) -> list[int]:
        """Return three lists in one: for each action its steps, the states that enable it, and the
        states that it discovered."""
        with self.code.view(self.counts, 0, 24 * self.source.action_count) as view:
            return view.cast("q").tolist()

    @property
    def needs_growth(self) -> bool:
        """Whether the store must grow before the next batch."""
        margin = 2 * self.most_new
        return (
            self._stale
            or self.meta[Meta.ROOM] - self.resident_count < margin
            or self.has_too_many_resident_states
        )

    @property
    def has_too_many_resident_states(self) -> bool:
        return self.resident_count > MOST_HELD

    @property
    def max_new_states_per_batch(self) -> int:
        """The most states that one batch and the inboxes can add."""
        return self.most_new + self._inbox_capacity

    @property
    def _inbox_capacity(self) -> int:
        return (self.shards - 1) * self.box

    def needed_bytes(self, states: int) -> int:
        """Estimate the memory needed to hold this many more states."""
        each = self.source.stride + 4 + SLOT / FULL
        return self.used_bytes() + int((states + self.max_new_states_per_batch) * each)

    def used_bytes(self) -> int:
        """Return the memory in use."""
        source = self.source
        fixed = source.scratch_words + (self.shards - 1) * self.box * source.record_words
        acts = max(self._widest, self.base + self.resident_count - self.first - self.size)
        each = source.stride + 4
        windows = self.window * each if self.base else 0
        if self.marks is not None:
            windows = max(0, self.count - self.first) * source.packing.size
            windows += 0 if self.front_parents is None else 4 * self.size
        states = self.resident_count * each - self.freezer.saved_bytes()
        return states + acts * self.ACTION_BYTES + int(SLOT * self.places) + 8 * fixed + windows

    # ----------------------------------------------------------------------------- memory
    def try_grow(self, most: int, *, early: bool = False) -> bool:
        """Make room for one more batch within ``most`` bytes, and return whether that is possible.

        With ``early``, make room for all the states that the level is likely to add.
        """
        if self.has_too_many_resident_states:
            return False
        states = (
            max(self.resident_count, self._forecast_state_count if early else 0)
            + self.max_new_states_per_batch
        )
        needed = states - self.past
        needed = max(needed - self._inbox_capacity, int(needed * FULL / BRIM) + 1)
        places = self.places
        if needed > FULL * places:
            places = int(max(self._growth_factor * places, needed / FULL + 1))
            fixed = self.used_bytes() - SLOT * self.places
            # A table is useless beyond the number of states that fit beside it.
            each = self.source.stride + 4
            useful = (most - fixed + self.resident_count * each) / (SLOT + FULL * each)
            places = int(min(places, max(useful, SLOW_GROWTH * self.places, needed / FULL + 1)))
            if fixed + SLOT * places > most:  # as large as allowed, if that is worthwhile
                places = int(max(needed / FULL + 1, (most - fixed) // SLOT))
                if fixed + SLOT * places > most or places < FEWEST * self.places:
                    return False
        if self.used_bytes() - SLOT * (self.places - places) > most or places > MOST_PLACES:
            return False
        if states > NEARLY * self.room:
            self._grow_state_arrays(2 * states)
        if places > self.places or self._stale:
            self.places = places
            self.rebuild_table()
        self._write_capacity_to_meta()
        return True

    @property
    def _forecast_state_count(self) -> int:
        """The states in memory at the end of the level, if it grows like the one before."""
        ratio = min(GROWTH, self.size / max(1, self._before[-1]))
        return 0 if self.base else self.first + int(self.size * (1 + ratio))

    def clear_table(self) -> None:
        """Empty the table, because no successor can equal a state found so far."""
        had_all, self.past = not self.past, self.resident_count
        if had_all:  # one level needs a far smaller table
            enough = max(2 * STATES, 2 * self.size + self.max_new_states_per_batch)
            self.places = min(self.places, enough)
            self.rebuild_table()
        else:
            self.code.function("clear_table")(self.table, self._bucket_count)
        self._write_capacity_to_meta()

    def sort_level(self) -> None:
        """Sort the level, which must be in memory. The next level's space is the buffer."""
        if self.room < self.resident_count + self.size:
            self._grow_state_arrays(2 * self.room)
        bins = self.code.allocate(1 << SORTED_BITS, half=True)
        buckets = 0 if self.past or self._stale else self._bucket_count
        sort = partial(
            self.code.function("sort_level"),
            self.keys,
            self.parents,
            self.first,
            self.resident_count,
            bins,
            self.table,
            buckets,
            self.scratch,
        )
        if self.size > LONG:
            BackgroundCall(sort).wait(self.code.poll)
        else:
            sort()

    def mark_table_for_full_rebuild(self) -> None:
        """Allow successors to equal any stored state again; :meth:`try_grow` rebuilds the table."""
        self._stale |= self.past > 0
        self.past = self.meta[Meta.RANK] = 0

    @property
    def _growth_factor(self) -> float:
        """How much the table grows: enough for all states, if the levels so far predict their
        number."""
        if self.past:
            return (GROWTH + SLOW_GROWTH) / 2
        if self.places < SMALL:
            return GROWTH * GROWTH
        # The sizes of single levels fluctuate, so several are summed.
        sizes, n = [*self._before, self.size], 1 + len(self._before) // 8
        first, second, third = (sum(sizes[-k * n :][:n]) for k in (3, 2, 1))
        coming = MARGIN * (estimate_remaining_states(first, second, third) - third)
        wanted = (
            (self.first + self.size - self.base + coming + self.max_new_states_per_batch)
            / FULL
            / self.places
        )
        return max(SLOW_GROWTH, wanted) if wanted <= GROWTH * SLOW_GROWTH else GROWTH

    def reserve(self, states: int) -> None:
        """Make room for this many states, regardless of the memory limit."""
        needed = states + self.max_new_states_per_batch
        if needed > self.room:
            self._grow_state_arrays(max(2 * self.room, needed))
        if needed > FULL * self.places:
            self.places = int(max(self._growth_factor * self.places, needed / FULL + 1))
            self.rebuild_table()
        self._write_capacity_to_meta()

    def set_count_and_reserve(self, states: int, more: int = 0) -> None:
        """Set the count to ``states``, which are not yet in the table, with room for ``more``."""
        needed = states + more + self.max_new_states_per_batch
        if needed > self.room:
            self._grow_state_arrays(max(2 * self.room, needed))
        self.places = max(self.places, int(needed / FULL) + 1)
        self.meta[Meta.COUNT] = states

    def free_states_written_to_disk(self, files: StateFiles) -> None:
        """Free the memory of all states, which must be in ``files``."""
        self.mark_table_for_full_rebuild()
        self.files = files
        self._widest = max(self._widest, self.count - self.first - self.size)
        self.base = self.count
        self.meta[Meta.COUNT] = 0
        self.keys = self.parents = None
        self.freezer = CompressedStates(self.code, self.source.stride)
        self.keys = self.code.allocate(self._words_for_keys(self.room))
        self.parents = self.code.allocate(self.room + 1, half=True)
        self._write_level_offsets()
        self.rebuild_table()

    def release_table(self) -> None:
        """Free the table. From now on, states can only be read."""
        self.table, self.places = None, 0

    def rebuild_table(self) -> None:
        """Build a table of the current size from the states in memory."""
        self.table = None
        self.table = self.code.allocate(self._hash_table_word_count())
        done, self._stale = self.past, False
        for keys, _, first, end in self.read_chunks(
            self.base + done, self.base + self.resident_count
        ):
            for at in range(first, end, LONG):
                span = at, min(end, at + LONG), done - first
                self._rehash(keys, self.table, *span, self._bucket_count, self.scratch)
            done += end - first
        self._write_capacity_to_meta()

    def _grow_state_arrays(self, states: int) -> None:
        self.keys = self.code.grow(self.keys, self._words_for_keys(states))
        self.parents = self.code.grow(self.parents, states + 1, half=True)
        self.room = states
        self._grow_action_array()
        self._grow_next_level_key_buffer()

    def _grow_action_array(self) -> None:
        words = (self.meta[Meta.BEFORE] + self.room) * self.ACTION_BYTES // 8 + 1
        if words > len(self.acts):
            self.acts = self.code.grow(self.acts, words)

    def _grow_next_level_key_buffer(self) -> None:
        if self.reached is not None and self._next_level_key_word_count() > len(self.reached):
            self.reached = self.code.grow(self.reached, self._next_level_key_word_count())

    def _next_level_key_word_count(self) -> int:
        """Return the words for the keys of the level being built, at the current capacity."""
        return max(0, self.room - self.first - self.size) * self.source.packing.size // 8 + 2

    def _write_capacity_to_meta(self) -> None:
        meta = self.meta
        meta[Meta.SIZE] = self._bucket_count
        # What the other shards send must always fit.
        most = (
            min(self.room, self.past + int(BRIM * self.places), OUTSIDE - 1) - self._inbox_capacity
        )
        meta[Meta.ROOM] = min(most, self.past + int(FULL * self.places))

    @contextmanager
    def pausing_after(self, states: int) -> Iterator[None]:
        """Let :meth:`expand` return before it has stored more than this many new states."""
        self.meta[Meta.ROOM] = min(self.meta[Meta.ROOM], self.resident_count + states)
        try:
            yield
        finally:
            self._write_capacity_to_meta()

    def _words_for_keys(self, states: int) -> int:
        """Return the words for this many keys, with slack for a word written at the last byte."""
        return states * self.source.stride // 8 + 2

    def _hash_table_word_count(self) -> int:
        return 8 * self._bucket_count

    @property
    def _bucket_count(self) -> int:
        return self.places // BUCKET + 1

    # ----------------------------------------------------------------------------- states
    def read_chunks(self, first: int, end: int) -> Iterator[Part]:
        """Yield a range of states in chunks, from disk, compressed memory or plain memory.

        A chunk is valid until the next one is requested. **Errors** as :meth:`read_from_disk`.
        """
        while first < min(end, self.base):
            stop = min(end, self.base, first + self.window)
            self.read_from_disk(first, stop, parents=True)
            yield *self._read, 0, stop - first
            first = stop
        first, end = first - self.base, end - self.base
        while first < min(end, self.freezer.count):
            keys, parents, states = self.freezer.decompress(self.parents, first, end)
            yield keys, parents, 0, states
            first += states
        if first < end:
            yield self.keys, self.parents, first, end

    def read_chunk_with_full_keys(self, first: int, end: int) -> Part:
        """Return the first chunk of a range of states, with full keys.

        If only fingerprints are stored, the states must belong to the level that is expanded.
        """
        if self.marks is None:
            return next(self.read_chunks(first, end))
        return *self._frontier_buffers(), first - self.first, end - self.first

    def store_initial_keys(self, initial: dict[bytes, int]) -> None:
        """Store the keys of initial states with their parents; they are not yet in the table."""
        if len(initial) + self.max_new_states_per_batch >= self.room:
            self._grow_state_arrays(2 * (len(initial) + self.max_new_states_per_batch))
        keys = b"".join(initial)
        parts = [(self.keys, keys)]
        if self.marks is not None:
            parts = [
                (self.reached, keys),
                (self.keys, b"".join(map(self.marks.fingerprint, initial))),
            ]
        for memory, data in (*parts, (self.parents, array("i", initial.values()).tobytes())):
            with self.code.view(memory, 0, len(data)) as view:
                view[:] = data
        self.meta[Meta.COUNT] = len(initial)

    def state_words(self, number: int) -> list[int]:
        """Return the unpacked words of a state."""
        return self.source.packing.unpack(self.full_key(number))

    def full_key(self, number: int) -> bytes:
        """Return the key of a state, wherever it is. If fingerprints are stored, the state must
        belong to the frontier or to the level being built."""
        size = self.source.packing.size
        if self.marks is not None:
            keys, at = self.reached, number - self.first - self.size
            if at < 0:
                keys, at = self.front, number - self.first
            if at < 0:
                raise InternalError("a state of which only the fingerprint is stored")
            with self.code.view(keys, at * size, size) as view:
                return bytes(view)
        if number < self.base:
            key = bytearray(size)
            self._disk_files_or_raise().read_keys(self.number, number, memoryview(key))
            return bytes(key)
        return self.key(number)

    def key(self, number: int) -> bytes:
        """Return what is stored of a state: its key or its fingerprint."""
        keys, at = self.keys, number - self.base
        if at < self.freezer.count:
            keys, _, at, _ = next(self.read_chunks(number, number + 1))
        with self.code.view(keys, at * self.source.stride, self.source.stride) as view:
            return bytes(view)

    @property
    def first_full_key_number(self) -> int:
        """The number of the first state whose full key is in memory."""
        return self.base if self.marks is None else self.first

    def _disk_files_or_raise(self) -> StateFiles:
        if self.files is None:
            raise InternalError("a state that is neither in memory nor on disk")
        return self.files

    def _parent_with_constraint_flag(self, number: int) -> int:
        if number >= self.base + self.freezer.count:
            return int(self.parents[number - self.base])
        if number >= self.base:
            _, parents, at, _ = next(self.read_chunks(number, number + 1))
            return int(parents[at])
        data = bytearray(4)
        self._disk_files_or_raise().read_parents(self.number, number, memoryview(data))
        return int.from_bytes(data, sys.byteorder, signed=True)

    def state_at_stop(self) -> list[int]:
        """Return the words of the state that native code saved when it stopped."""
        source = cast("Source", self.source)
        return [self.scratch[source.saved + i] for i in range(source.words)]

    def is_outside_constraint(self, number: int) -> bool:
        return self._parent_with_constraint_flag(number) < 0

    def parent(self, number: int) -> int:
        """Return the position of a state's parent within the parent's level."""
        return self._parent_with_constraint_flag(number) & (OUTSIDE - 1)

    # ---------------------------------------------------------------------------- running
    def begin_level(self, start: int, end: int | None = None, done: int = 0) -> None:
        """Make the states from ``start`` to ``end`` the frontier. The first ``done`` are
        expanded."""
        self._widest = max(self._widest, self.count - self.first - self.size)
        self.first = start
        self._before.append(self.size)
        self.size = (self.count if end is None else end) - start
        self.meta[Meta.NEXT] = done
        if self.marks is not None:
            self._swap_frontier_keys()
        self._write_level_offsets()

    def _swap_frontier_keys(self) -> None:
        """Make the full keys of the level being built those of the frontier."""
        code = self.code
        self.front = self.reached
        self.reached = None
        self.reached = code.allocate(self._next_level_key_word_count())
        self.front_parents = None
        if self.within_constraint_count < self.count:  # the parents tell which are not expanded
            self.front_parents = code.allocate(max(1, self.size), half=True)
            with (
                code.view(self.parents, 4 * self.first, 4 * self.size) as given,
                code.view(self.front_parents, 0, 4 * self.size) as view,
            ):
                view[:] = given

    def _frontier_buffers(self) -> tuple[Any, Any]:
        """Return the keys and the parents of the frontier.

        If all states satisfy the constraint, the parents are not read, and any will do.
        """
        return self.front, self.parents if self.front_parents is None else self.front_parents

    def _write_level_offsets(self) -> None:
        """Tell native code where in memory the level being built begins."""
        meta = self.meta
        reached = self.first + self.size - self.base
        meta[Meta.FROM] = self.first - self.base
        meta[Meta.END] = self.size
        meta[Meta.FRESH] = max(0, reached)
        meta[Meta.BEFORE] = max(0, -reached)
        meta[Meta.SETTLED] = self.resident_count if self.base else NEVER
        self._window = (0, 0)
        self._grow_action_array()

    def _load_next_batch(self) -> tuple[Any, Any]:
        """Return the keys and parents of the states to expand next."""
        meta, at = self.meta, self.expanded_count
        if self.marks is not None:
            meta[Meta.FROM] = 0
            return self._frontier_buffers()
        if at >= self.base:
            meta[Meta.FROM] = self.first - self.base
            meta[Meta.END] = self.size
            return self.keys, self.parents
        start, end = self._window
        if not start <= at < end:
            end = min(at + self.window, self.base, self.first + self.size)
            self.read_from_disk(at, end, parents=True)
            start = at
        meta[Meta.FROM] = self.first - start
        meta[Meta.END] = end - self.first
        return self._read

    def read_from_disk(self, start: int, end: int, *, parents: bool) -> None:
        """Read states that are on disk. **Errors** OSError; CheckpointError for damage."""
        code, size = self.code, self.source.packing.size
        if self._read[0] is None:
            self._read = (
                code.allocate(self._words_for_keys(self.window)),
                code.allocate(self.window, half=True),
            )
        self._window = (start, end) if parents else (0, 0)
        files = self._disk_files_or_raise()
        with code.view(self._read[0], 0, (end - start) * size) as view:
            files.read_keys(self.number, start, view)
        if parents:
            with code.view(self._read[1], 0, (end - start) * 4) as view:
                files.read_parents(self.number, start, view)

    def compression_task(self) -> Callable[[], None]:
        """Return a task that compresses the states expanded so far.

        Nothing reads states that have left the table, so another thread may compress those while
        this shard expands.
        """
        end = self._compressible_count
        due = self.freezes and not self.base and self.freezer.reserve_if_worth_it(end, self.shards)
        return partial(self.freezer.compress, self.keys, self.parents, end if due else 0)

    @property
    def _compressible_count(self) -> int:
        return self.expanded_count if self.past else self.first

    def expand(self, *, freezing: bool = True) -> Status:
        """Expand states, store the new successors, and put those of other shards into outboxes."""
        self.clear_outboxes()
        if not self.unexpanded_count:
            return Status.EDGE
        if freezing:
            self.compression_task()()
        keys, parents = self._load_next_batch()
        return Status(
            self.code.function("run")(
                keys, parents, self.keys, self.parents, self.acts, self.table, self.meta,
                self.counts, self.boxes, self.sent, self.extra_state_memory, self.scratch,
            )
        )  # fmt: skip

    @property
    def extra_state_memory(self) -> Any:
        """The compressed states, or the full keys of the next level if fingerprints are stored."""
        return self.freezer.memory if self.marks is None else self.reached

    def attach_outboxes(self, boxes: Any, box: int) -> None:
        """Use other outboxes, of ``box`` records each. The store may then have to grow."""
        self.boxes, self.box, self.meta[Meta.BOX] = boxes, box, box
        self._write_capacity_to_meta()

    def clear_outboxes(self) -> None:
        row = self.meta[Meta.ROW] * (self.shards + APART)
        with self.code.view(self.sent, 8 * row, 8 * self.shards) as view:
            view[:] = bytes(len(view))

    def drain_inboxes(self) -> Status:
        """Insert the new states among those that the other shards have sent."""
        return Status(
            self.code.function("drain_inboxes")(
                self.keys, self.parents, self.acts, self.table, self.meta, self.counts, self.boxes,
                self.sent, self.extra_state_memory, self.scratch,
            )
        )  # fmt: skip

    @property
    def candidate_count(self) -> int:
        """The number of new states that may be duplicates of states on disk."""
        return max(0, self.resident_count - int(self.meta[Meta.SETTLED]))

    def add_candidates_to_bloom_filter(self) -> None:
        """Build the filter that quickly rules out most states on disk as duplicates."""
        self._of = max(1 << 16, BITS * self.candidate_count)
        self._bits = self.code.allocate(self._of // 64 + 1)
        self._mark(self.keys, self._bits, self._of, self.meta, self.scratch)

    def drop_candidates_already_on_disk(self, start: int, end: int) -> int:
        """Drop the candidates that occur in a range of states on disk; return its checksum.

        Either all states of the range belong to the level being built, or none does. **Errors** as
        :meth:`read_from_disk`.
        """
        place = start - self.first - self.size
        self.read_from_disk(start, end, parents=place >= 0)
        keys, parents = self._read
        return self._sift(
            keys, parents, place, end - start, self.keys, self.parents, self.acts, self.table,
            self._bits, self._of, self.meta, self.counts, self.extra_state_memory, self.scratch,
        )  # fmt: skip

    def admit_candidates(self) -> Status:
        """Check and store the remaining candidates."""
        self._bits = None
        if not self.base:  # it had no state when the others went to disk
            return Status.EDGE
        status = Status(
            self.code.function("admit_candidates")(
                self.keys, self.parents, self.acts, self.meta, self.counts, self.scratch
            )
        )
        if self.meta[Meta.STRUCKS]:
            self.meta[Meta.STRUCKS] = 0
            self.rebuild_table()
        return status

    def checksum_keys(self, first: int, end: int) -> int:
        """Return the checksum of a range of keys."""
        total = 0
        for keys, _, start, stop in self.read_chunks(first, end):
            total ^= self._summed(keys, start, stop, self.scratch)
        return total

    def roll_back_step_counts(self) -> None:
        """Undo the step counts of the batch in which native code has stopped."""
        actions = self.source.action_count
        for i in range(2 * actions):
            self.counts[i] = self.counts[3 * actions + i]

    def recount_steps(self, end: int) -> None:
        """Count the steps of the batch again, only for the states before position ``end``."""
        self.roll_back_step_counts()
        keys, parents = (
            (self.keys, self.parents) if self.marks is None else self._frontier_buffers()
        )
        self.code.function("recount_steps")(
            keys, parents, self.meta, self.counts, self.scratch, end
        )
        self.meta[Meta.NEXT] = end
