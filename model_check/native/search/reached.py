"""What a search has reached when a value finds no room, for the wider search that goes on from it.

That one begins the level anew, or goes on from the checkpoint if the level was taken up from one.
The states until then get new keys, some at a time; what has no room in memory goes to disk.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass

from ....spec.lang.errors import InternalError, Unsupported
from ..machine.interface import Meta
from ..machine.runtime import Code
from .deal import Dealer
from .disk import Disk
from .memory import Budget
from .room import TooNarrow
from .states import States
from .store import Part, Shard
from .team import Team

__all__ = ["Reached", "Rewriter"]

WORTH = 100_000
"""Fewer states are found again sooner than a program is made that rewrites them."""
WINDOW = 1 << 13
"""States rewritten at once."""


@dataclass(frozen=True)
class Reached:
    """A search as it was when a level began, or was taken up."""

    stored: States
    disk: Disk
    sizes: list[int]
    """Of the levels, as the search goes on to find them; it had ``begun`` so many, and found
    the ``next`` one so far, if at all."""
    begun: int
    next: list[int]
    ends: list[int]
    """For each shard, how many states it had; and how many of the level were ``done``."""
    done: list[int]
    acts: list[bytes]
    counts: list[int]
    witnesses: list[list[int]]

    @classmethod
    def of(
        cls,
        stored: States,
        disk: Disk,
        levels: list[int],
        seen: list[list[int]],
    ) -> Reached | None:
        """None where it is not worth keeping."""
        shards, view = stored.shards, stored.code.view
        if sum(s.inside for s in shards) < WORTH:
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
            [sum(s.counts[i] for s in shards) for i in range(3 * stored.source.actions)],
            list(seen),
        )

    @property
    def levels(self) -> list[int]:
        return self.sizes[: self.begun] + self.next

    def used(self) -> int:
        """Bytes that it holds."""
        return sum(s.used() for s in self.stored.shards)

    def give(self, to: States, rewriter: Rewriter, disk: Disk, budget: Budget, team: Team) -> None:
        """Fill empty shards, but not their tables. **Errors** TooNarrow, Stopped."""
        old, new = self.stored.shards, to.shards
        if budget.left(new[0].needed(sum(self.ends))) < 0:
            before = self.used()
            self.disk.put(old)
            budget.given_back(before - self.used())
        for shard, acts in zip(old, self.acts, strict=True):
            shard.code.view(shard.acts, 0, len(acts))[:] = acts

        def tidy(dealer: Dealer) -> None:
            for shard, end in zip(new, dealer.expanded, strict=True):
                if not shard.base and shard.freezer.prepared(end, len(new)):
                    shard.freezer.freeze(shard.keys, shard.parents, end)
            used = sum(s.used() for s in new) + dealer.used()
            budget.note(used)
            if budget.left(used) < 0 or any(s.overfull for s in new):
                disk.put(new)

        dealer = Dealer(old, new, team, rewriter.parts, tidy)
        with self.disk.refusals():
            to.starts = dealer.deal([*self.stored.starts[: self.begun + 1], self.ends], self.done)
        if any(s.base for s in new):
            disk.put(new)
        for i, count in enumerate(self.counts):
            new[0].counts[i] = count

    def close(self) -> None:
        """Give back memory and files, whoever else still knows the shards."""
        for shard in self.stored.shards:
            shard.keys = shard.parents = shard.acts = shard.boxes = shard.freezer.memory = None
            shard.front = shard.reached = None
        self.stored.shards = []
        self.disk.close()


class Rewriter:
    """Of the keys of one search into those of a wider one. **Errors** TooNarrow."""

    def __init__(self, program: Code, scratch_words: int, to: States) -> None:
        self._to, self._widen = to, program.function("widen_states")
        memory, source = to.code.memory, to.source
        self._words = memory(WINDOW * source.words + 1)
        self._scratch = memory(scratch_words), memory(source.scratch)
        self._keys, self._parents = (
            memory(WINDOW * source.stride // 8 + 2),
            memory(WINDOW, half=True),
        )

    @classmethod
    def of(cls, old: States, to: States, code: Callable[[str], Code]) -> Rewriter | None:
        """None if only marks are kept. Where an orbit has several representatives, two may become
        one, which is then stored and counted twice, as before."""
        from ..program.widening import widening_program  # noqa: PLC0415  # only when a program is made

        if any(s.marks for s in (*old.shards, *to.shards)):
            return None
        try:
            text, scratch = widening_program(old.source, to.source)
            return cls(code(text), scratch, to)
        except Unsupported:
            return None

    def parts(self, old: Shard, first: int, end: int) -> Iterator[Part]:
        """As :meth:`.Shard.parts`."""
        adopt, view = self._to.code.function("store_states"), self._to.code.view
        while first < end:
            keys, parents, start, stop = next(old.parts(first, min(end, first + WINDOW)))
            some = stop - start
            failed = self._widen(keys, start, stop, self._words, self._scratch[0])
            failed = failed or adopt(self._words, some, self._keys, self._scratch[1])
            if failed:
                raise TooNarrow(-2 - failed) if failed < -1 else InternalError("no wider state")
            view(self._parents, 0, 4 * some)[:] = view(parents, 4 * start, 4 * some)
            yield self._keys, self._parents, 0, some
            first += some

    def key(self, old: Shard, number: int) -> bytes:
        next(self.parts(old, number, number + 1))
        return bytes(self._to.code.view(self._keys, 0, self._to.source.stride))
