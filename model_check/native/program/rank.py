"""Levels that no step can lead back to need not be in the table.

In many specifications every step that changes anything sends one new message, and none is taken
back. The *rank* of a state, the size of that set, then tells its level. So a successor can only be
a state of the level being reached, and the table is emptied for each level: it stays small enough
for the processor's caches, and past states are never entered again.

The set is guessed from the text and never trusted. A program tests the rank of every successor
before it is looked up. At the first that has another, all states return to the table for good.

This is the sweep-line method, but that past states are still kept, frozen.
"""

from __future__ import annotations

from collections.abc import Sequence

from ...ir import nodes as n
from ...ir import walk
from ..lower.layout import Layout
from ..lower.shapes import SetShape, SplitShape

__all__ = ["counted_bits", "rank_of", "ranking"]


def counted_bits(spec: n.Spec, layout: Layout) -> tuple[int, ...]:
    """For each word, the bits of a set that all actions write; nothing if there is no such set."""
    written = [walk.fields_written(a.body) for a in spec.actions]
    for name, shape in layout.fields.items():
        parts = shape.parts if isinstance(shape, SplitShape) else (shape,)
        if all(isinstance(p, SetShape) for p in parts) and all(name in w for w in written if w):
            masks = [0] * layout.words
            for place in layout.places[name]:
                masks[place.word] |= (1 << place.lane.width) - 1 << place.offset
            return tuple(masks)
    return ()


def rank_of(words: Sequence[int], masks: tuple[int, ...]) -> int:
    return sum((word & mask).bit_count() for word, mask in zip(words, masks, strict=True))


def ranking(masks: tuple[int, ...]) -> str:
    """The same in a program."""
    terms = [f"popcount(ld(p, i + {w}) & {mask:#x})" for w, mask in enumerate(masks) if mask]
    head = f"RANKED = {int(bool(masks))}\n\ndef rank(p, i):\n    return {' + '.join(terms) or 0}\n"
    return head + HIGHEST * bool(masks)


HIGHEST = """
def highest(st, first, end, tmp):
    most = 0
    while first < end:
        fetch(st, first * STRIDE, tmp, KEY)
        unpack(tmp, KEY, tmp, OLD)
        most = max(most, rank(tmp, OLD))
        first = first + 1
    return most
"""
