"""Asks the kernel about single states of a finished search, with the code that it ran."""

from __future__ import annotations

from array import array
from ctypes import string_at
from typing import TYPE_CHECKING

from ..evaluate.machine import State
from .kernel import layout as at
from .kernel.words import ld, ld32

if TYPE_CHECKING:
    from .packed import Packed
    from .search import NativeSearch

__all__ = ["PackedProbe", "Probe"]


class Probe:
    """For a search whose states are in the unpacked store."""

    def __init__(self, search: NativeSearch) -> None:
        self.search, self.words, self.runner = search, search.heap.words, search.runner

    def expand(self, first: int, count: int) -> bool:
        """Compute the steps out of some stored states; whether the kernel could."""
        return bool(self.runner.call("acted", self.words[at.NEXT], first, count))

    def actions(self) -> list[tuple[int, int]]:
        """For each of those steps, its action and the place of its state among the expanded."""
        stride = self.words[at.RECORD] + at.STEP_HEAD
        rows = array("i", string_at(self.words[at.STEPS], 4 * stride * self.words[at.STEPS_USED]))
        return list(zip(rows[1::stride], rows[::stride], strict=True))

    def steps(self, number: int) -> list[tuple[int, State]] | None:
        """The steps out of a stored state; None if the kernel leaves them to the evaluator."""
        if not self.expand(number, 1):
            return None
        places = map(self.search.buffered, range(self.words[at.STEPS_USED]))
        return [(ld32(place, -1), self.search.state_at(place)) for place in places]

    def stored(self, step: int) -> int | None:
        """The number of the stored state with the key of a step's target; negative if there is
        none. None if the kernel cannot compute the key."""
        found = self.runner.call("located", step)
        return None if found == at.NO_KEY else found

    def outside(self, number: int) -> State:
        """One of the states outside the constraints."""
        return self.search.state_at(self.search.row(self.words[at.STORE_ROOM] - 1 - number))


class PackedProbe(Probe):
    """For a search that has ended with its states packed."""

    def __init__(self, search: NativeSearch, packed: Packed) -> None:
        super().__init__(search)
        self.packed = packed

    def expand(self, first: int, count: int) -> bool:
        return bool(self.runner.call("probe", first, count))

    def actions(self) -> list[tuple[int, int]]:
        words, span = self.words, self.packed.span
        flips = array("q", string_at(words[at.FLIPS], 8 * span * words[at.STEPS_USED]))
        origins = array("i", string_at(words[at.SCRATCH] + at.ORIGINS, 4 * words[at.STEPS_USED]))
        return [(flip & at.TAG, lane) for flip, lane in zip(flips[::span], origins, strict=True)]

    def steps(self, number: int) -> list[tuple[int, State]] | None:
        if not self.expand(number, 1):
            return None
        place = self.packed.place(number)
        return [(action, self.changed(place, i, 0)) for i, (action, _) in enumerate(self.actions())]

    def changed(self, place: int, step: int, image: int) -> State:
        """The packed state at an address, with the bits flipped that a step flips in one image."""
        width = self.packed.width
        flips = self.words[at.FLIPS] + 8 * (self.packed.span * step + width * image)
        state = array("q", [ld(place, j) ^ ld(flips, j) for j in range(width)])
        return self.unfolded(state.buffer_info()[0])

    def unfolded(self, place: int) -> State:
        self.runner.call("unfold", place, self.packed.unfolded)
        return self.search.state_at(self.packed.unfolded)

    def unseen(self) -> int:
        """How many of the steps lead to a state that the search has not seen."""
        return self.runner.call("unseen")

    def image(self, step: int, image: int) -> State:
        """After ``unseen``: what an exchange of SYMMETRY makes of a step's target, from 1 on."""
        place = self.words[at.SCRATCH] + at.IMAGES + 8 * self.packed.width * image
        return self.changed(place, step, image)

    def outside(self, number: int) -> State:
        return self.unfolded(self.packed.place(self.words[at.PACKED_ROOM] - 1 - number))
