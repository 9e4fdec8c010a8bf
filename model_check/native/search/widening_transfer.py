"""Carry the states of a search that exceeded a bound over to a search with wider bounds.

The wider search begins the current level again, or continues from the checkpoint if the level was
resumed from one. The states found until then are re-encoded in chunks, and go to disk if they do
not fit into memory.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass

from ....spec.lang.errors import InternalError, Unsupported
from ..machine.interface import Meta
from ..machine.runtime import Code
from .bound_estimation import BoundExceeded
from .covering_states import CoveringStateFinder
from .decoded_states import StoredStateDecoder
from .disk_store import DiskStore
from .memory_budget import MemoryBudget
from .repartitioning import Repartitioner
from .store import Part, Shard
from .thread_pool import ShardThreads

__all__ = ["KeyWidener", "SearchSnapshotForWidening"]

WORTH = 100_000
"""With fewer states, searching again is faster than compiling a program that re-encodes them."""
WINDOW = 1 << 13
"""The number of states that are re-encoded at once."""


@dataclass(frozen=True)
class SearchSnapshotForWidening:
    """A search as it was when a level began or was resumed."""

    stored: StoredStateDecoder
    disk: DiskStore
    sizes: list[int]
    """The sizes of the levels, a list that the search keeps extending. ``begun`` levels had been
    started, and ``next`` has the size so far of the one being built, if any."""
    begun: int
    next: list[int]
    ends: list[int]
    """The number of states in each shard. ``done`` has how many of the level were expanded."""
    done: list[int]
    acts: list[bytes]
    counts: list[int]
    witnesses: list[list[int]]
    covering: CoveringStateFinder

    @classmethod
    def capture(
        cls,
        stored: StoredStateDecoder,
        disk: DiskStore,
        levels: list[int],
        seen: list[list[int]],
        covering: CoveringStateFinder,
    ) -> SearchSnapshotForWidening | None:
        """Capture the search; None if it has too few states to be worth keeping."""
        shards, view = stored.shards, stored.code.view
        if sum(s.within_constraint_count for s in shards) < WORTH:
            return None
        return cls(
            stored,
            disk,
            levels,
            len(stored.starts) - 1,
            levels[len(stored.starts) - 1 :],
            [s.count for s in shards],
            [int(s.meta[Meta.NEXT]) for s in shards],
            [bytes(view(s.acts, 0, s.count - s.first - s.size)) for s in shards],
            [sum(s.counts[i] for s in shards) for i in range(3 * stored.source.action_count)],
            list(seen),
            covering,
        )

    @property
    def levels(self) -> list[int]:
        return self.sizes[: self.begun] + self.next

    def used_bytes(self) -> int:
        """Return the memory that the old shards use."""
        return sum(s.used_bytes() for s in self.stored.shards)

    def transfer_states(
        self,
        to: StoredStateDecoder,
        rewriter: KeyWidener,
        disk: DiskStore,
        budget: MemoryBudget,
        team: ShardThreads,
    ) -> None:
        """Fill empty shards, but not their tables. **Errors** BoundExceeded, LimitReached."""
        old, new = self.stored.shards, to.shards
        if budget.remaining_bytes(new[0].needed_bytes(sum(self.ends))) < 0:
            before = self.used_bytes()
            self.disk.spill_states(old)
            budget.credit_freed_bytes(before - self.used_bytes())
        for shard, acts in zip(old, self.acts, strict=True):
            shard.code.view(shard.acts, 0, len(acts))[:] = acts

        def compress_expanded(dealer: Repartitioner) -> None:
            for shard, end in zip(new, dealer.expanded, strict=True):
                if not shard.base and shard.freezer.reserve_if_worth_it(end, len(new)):
                    shard.freezer.compress(shard.keys, shard.parents, end)
            used = sum(s.used_bytes() for s in new) + dealer.used_bytes()
            budget.update_peak(used)
            if budget.remaining_bytes(used) < 0 or any(s.has_too_many_resident_states for s in new):
                disk.spill_states(new)

        dealer = Repartitioner(old, new, team, rewriter.widen_chunks, compress_expanded)
        with self.disk.stop_on_os_error():
            to.starts = dealer.repartition_levels(
                [*self.stored.starts[: self.begun + 1], self.ends], self.done
            )
        if any(s.base for s in new):
            disk.spill_states(new)
        for i, count in enumerate(self.counts):
            new[0].counts[i] = count

    def close(self) -> None:
        """Free the memory and the files, even if other objects still refer to the shards."""
        for shard in self.stored.shards:
            shard.keys = shard.parents = shard.acts = shard.boxes = shard.freezer.memory = None
            shard.front = shard.reached = None
        self.stored.shards = []
        self.disk.close()


class KeyWidener:
    """Re-encodes the keys of one search for a search with wider bounds. **Errors**
    BoundExceeded."""

    def __init__(self, program: Code, scratch_words: int, to: StoredStateDecoder) -> None:
        self._to, self._widen = to, program.function("widen_states")
        memory, source = to.code.allocate, to.source
        self._words = memory(WINDOW * source.words + 1)
        self._scratch = memory(scratch_words), memory(source.scratch_words)
        self._keys, self._parents = (
            memory(WINDOW * source.stride // 8 + 2),
            memory(WINDOW, half=True),
        )

    @classmethod
    def create(
        cls, old: StoredStateDecoder, to: StoredStateDecoder, code: Callable[[str], Code]
    ) -> KeyWidener | None:
        """Return a widener, or None if fingerprints or interned values are stored.

        If an orbit has several representatives, two may get the same key. That key is then stored
        and counted twice, as the two were before.
        """
        from ..program.widening import generate_widening_program  # noqa: PLC0415  # only when a program is made

        if to.source.interned_bytes or any(s.marks for s in (*old.shards, *to.shards)):
            return None
        try:
            text, scratch = generate_widening_program(old.source, to.source)
            return cls(code(text), scratch, to)
        except Unsupported:
            return None

    def widen_chunks(self, old: Shard, first: int, end: int) -> Iterator[Part]:
        """Like :meth:`.store.Shard.read_chunks`, but with the keys re-encoded."""
        adopt, view = self._to.code.function("store_states_as_keys"), self._to.code.view
        while first < end:
            keys, parents, start, stop = next(old.read_chunks(first, min(end, first + WINDOW)))
            some = stop - start
            failed = self._widen(keys, start, stop, self._words, self._scratch[0])
            failed = failed or adopt(self._words, some, self._keys, self._scratch[1])
            if failed:
                raise BoundExceeded(-2 - failed) if failed < -1 else InternalError("no wider state")
            view(self._parents, 0, 4 * some)[:] = view(parents, 4 * start, 4 * some)
            yield self._keys, self._parents, 0, some
            first += some

    def widen_key(self, old: Shard, number: int) -> bytes:
        next(self.widen_chunks(old, number, number + 1))
        return bytes(self._to.code.view(self._keys, 0, self._to.source.stride))
