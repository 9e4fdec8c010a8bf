"""A long search with its states packed into a few words, for as long as nothing is amiss.

Otherwise the level is taken back and the states are unpacked. If the layout was at fault they are
packed anew; else :mod:`.search` goes on, and they are when they have become several times as many.
"""

from __future__ import annotations

from contextlib import suppress
from ctypes import memmove, string_at
from typing import TYPE_CHECKING, Any

from .heap import Unfit
from .kernel import layout as at
from .search import WIDE, NativeSearch

if TYPE_CHECKING:
    from .packed import Packed
    from .parts import Path

__all__ = ["PackingSearch"]

WORTH_PACKING, FEWEST_PACKED = 1 << 27, 1 << 12
"""The work up to the end of the level, and the states, from which on packing is tried. If
levels have ceased to grow, the end may be near: then it takes PAUSE times that work."""
PAUSE = 4
MOST_LESSONS, FEWEST_WORDS = 8, 1


class PackingSearch(NativeSearch):
    """``whole``, ``growing`` and ``packed_width`` are what earlier layouts have taught."""

    def __init__(self, *args: Any, **settings: Any) -> None:
        super().__init__(*args, **settings)
        self.packed: Packed | None = None
        self.whole: set[Path] = set()
        self.growing: set[Path] = set()
        self.packed_width, self.lessons, self.again = FEWEST_WORDS, 0, FEWEST_PACKED
        self.indexed = 0, 0  # how many states are in the unpacked table: inside, and outside

    def row(self, number: int) -> int:
        if self.packed and number >= self.packed.inside:
            return self.packed.row(number)
        return super().row(number)

    def answer(self, what: int, of: int) -> int:
        if what == at.WIDEN and self.packed:
            return self.packed.parts.widen(of)
        return super().answer(what, of)

    def level(self, first: int, end: int) -> None:
        if not ((self.packed or self.worth_packing(first, end)) and self.searched(first, end)):
            super().level(first, end)

    def worth_packing(self, first: int, end: int) -> bool:
        if self.view or self.allowed or self.steps_hold or self.found.edges is not None:
            return False
        levels = self.found.levels[-2:]
        worth = WORTH_PACKING * (1 if levels[-1] > 1.1 * levels[0] else PAUSE)
        worth *= self.packed_width**2
        long = self.runner.work * end >= worth * (first or end) and end >= self.again
        return long and end - first >= WIDE and not self.machine.x.asks_level

    def searched(self, first: int, end: int) -> bool:
        """Whether a level is done. If not, all is ready for the unpacked search."""
        from .packed import Packed  # noqa: PLC0415  # a short search does without

        self.look()
        self.set_levels(len(self.found.levels), len(self.found.levels) + 1)
        words = self.heap.words
        outside = words[at.OUTSIDE]
        if self.packed is None:
            self.indexed = end, outside
        counts = string_at(words[at.COUNTS], 32 * words[at.ACTIONS])
        while True:
            with suppress(Unfit):
                if self.packed is None:
                    self.packed = Packed(self, self.packed_width, self.whole, self.growing)
                    self.packed.fill()
                if self.packed.searched(first, end):
                    return True
            if not self.can_unpack(end + outside):
                raise MemoryError
            words[at.STATES], words[at.OUTSIDE] = end, outside
            memmove(words[at.COUNTS], counts, len(counts))
            if not self.learnt() or not self.worth_packing(first, end):
                break
        self.again = PAUSE * end
        self.runner.call("index", self.indexed[0], end)
        self.runner.call("index", -outside, -self.indexed[1])
        return False

    def can_unpack(self, states: int) -> bool:
        """They need room in the store, and a table unless they will be packed anew."""
        if states + at.SLACK > self.heap.words[at.STORE_ROOM]:
            return False
        table = 1 << (2 * states - 1).bit_length()
        return table <= self.heap.largest_table or bool(self.packed and self.packed.at_fault())

    def learnt(self) -> bool:
        """Unpack the states; whether another layout would do better."""
        if (packed := self.packed) is None:
            return False
        at_fault = packed.at_fault()
        self.whole |= packed.parts.misfits()
        self.growing |= packed.grouping.outgrown()
        self.packed_width <<= packed.parts.overflown
        self.lessons += 1
        packed.dissolve()
        self.packed = None
        return at_fault and self.lessons < MOST_LESSONS
