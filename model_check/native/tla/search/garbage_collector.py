"""Free the values that no stored state has: mark and sweep, between two rounds of a search.

Values do not move, and their blocks are reused through a free list for each size. A stored state
stays, so marks are never cleared and each collection marks only from the new states.

Between rounds, these hold numbers of values. Whatever else does must be added here.

- **Roots:** the keys and variables of stored states; :attr:`..heap.Heap.pinned`, which has the
  constants of nodes and the images that SYMMETRY has ranked by number; all strings and model
  values; the ELEMENTS of compressed sets.
- **Caches, which are swept or cleared:** the table of values, OWNERS, the heap's decoded values,
  the copies of compressed sets, and each thread's memo tables, DERIVED and IMAGE_HASHES.
- **Never read again:** columns, buffered steps and records, and the tables of an earlier packing.

POSITION_KINDS and MISSED_KEYS depend on hashes of numbers, but affect only the speed.

Nothing is collected with a checkpoint or fingerprints, or while states are packed or on disk.

**Source** R. Jones, A. Hosking, E. Moss, "The Garbage Collection Handbook" (2011), chapter 2.
"""

from __future__ import annotations

from array import array
from ctypes import memset
from itertools import product

from ...search.batch_shard import BatchShard
from ..kernel import layout as at
from ..kernel_loader import native_function
from ..model_kernel import ModelKernel

__all__ = ["GarbageCollector"]

FEWEST_VALUES = 3 << 16
"""At least this many values are made between two collections."""
GROWTH, GROWTH_IF_FUTILE = 0.5, 7
"""So is this multiple of the live values. A collection is futile if most new values survive."""
MOST_SURVIVING = 0.75
CACHED_ROWS = 1 << 11
"""This many rows stay in the processor's cache while one column after another is marked."""


class GarbageCollector:
    """For a shard that has all its rows in memory, and no checkpoint. **Errors** MemoryError."""

    def __init__(self, kernel: ModelKernel, shard: BatchShard) -> None:
        self._kernel, self._shard, self._heap = kernel, shard, kernel.heap
        self._marks = 0  # the address of the bits
        self._marked_states = self._live_values = 0
        self._due_at = FEWEST_VALUES

    def collect_if_due(self) -> None:
        """No thread may be in the kernel, and no batch may wait to be inserted."""
        words = self._heap.words
        before = words[at.VALUES_USED]
        if before < self._due_at:
            return
        self._mark()
        self._sweep()
        self._clear_caches()
        live, old = words[at.VALUES_USED], self._live_values
        growth = GROWTH_IF_FUTILE if live - old > MOST_SURVIVING * (before - old) else GROWTH
        self._live_values, self._due_at = live, live + max(FEWEST_VALUES, int(growth * live))

    def _mark(self) -> None:
        heap, words, shard = self._heap, self._heap.words, self._shard
        self._marks = self._marks or heap.allocate(words[at.HEAP_ROOM] // 128 + 1)
        pending = heap.allocate(words[at.VALUES_USED] // 2 + 1)

        def mark(first: int, count: int, stride: int) -> None:
            native_function("mark_values")(heap.m, self._marks, pending, first, count, stride)

        pinned = array("i", heap.pinned)
        mark(*pinned.buffer_info(), 1)
        mark(words[at.ELEMENTS], words[at.ELEMENTS_USED], 1)
        row_bytes, state = words[at.ROW_BYTES], words[at.STATE_OFFSET] // 4
        columns = [*range(words[at.KEY_WIDTH]), *range(state, state + words[at.WIDTH])]
        for rows, _, first, end in shard.read_chunks(self._marked_states, shard.resident_count):
            for start, column in product(range(first, end, CACHED_ROWS), columns):
                count = min(end - start, CACHED_ROWS)
                mark(rows.address + start * row_bytes + 4 * column, count, row_bytes // 4)
        self._marked_states = shard.count
        heap.release(pending)

    def _sweep(self) -> None:
        heap, words = self._heap, self._heap.words
        lists = heap.allocate(at.LONGEST // 4 + at.SLACK)
        heap.release(words[at.FREE_LISTS])
        words[at.FREE_LISTS] = lists
        native_function("drop_decompressed_copies")(heap.m)
        native_function("sweep_heap")(heap.m, self._marks)
        native_function("sweep_value_table")(heap.m, self._marks)

    def _clear_caches(self) -> None:
        kernel, words = self._kernel, self._heap.words
        self._heap.clear_decoding_cache()
        for own in kernel.runner.threads:
            memset(own[at.DERIVED], 0, 16 << at.DERIVED_BITS)
            if own[at.IMAGE_HASHES]:
                memset(own[at.IMAGE_HASHES], 0, words[at.VECTORS] * words[at.VECTOR_BYTES])
            for header, width in kernel.program.memo_tables:
                native_function("sweep_memo_table")(
                    self._marks, own[at.THREAD_LOCAL] + header, width
                )
