"""The sweep-line method: levels that no step can return to are removed from the hash table.

In many specifications, every step that changes anything sends one new message, and no message is
ever removed. The *rank* of a state, the size of that set, then determines its level. A successor
can only equal a state of the level being built, so the table is cleared for each level and stays
small enough for the processor's caches.

The set is guessed from the specification and never trusted. The program tests the rank of every
successor before looking it up. At the first unexpected rank, all states return to the table for
good. So, unlike in the usual sweep-line method, past states are kept, in compressed form.
"""

from __future__ import annotations

from collections.abc import Sequence

from ...ir import nodes as n
from ...ir import walk
from ..kernels import join_kernel_sources
from ..lower.layout import Layout
from ..lower.shapes import BitSetShape, SetSplitByClassShape

__all__ = ["choose_rank_masks", "compute_state_rank", "generate_rank_functions"]


def choose_rank_masks(spec: n.Spec, layout: Layout) -> tuple[int, ...]:
    """Return, for each word, the bits of a set that all actions write; () if there is no such
    set."""
    written = [walk.fields_written(a.body) for a in spec.actions]
    for name, shape in layout.fields.items():
        parts = shape.parts if isinstance(shape, SetSplitByClassShape) else (shape,)
        if all(isinstance(p, BitSetShape) for p in parts) and all(name in w for w in written if w):
            masks = [0] * layout.words
            for place in layout.places[name]:
                masks[place.word] |= (1 << place.lane.width) - 1 << place.offset
            return tuple(masks)
    return ()


def compute_state_rank(words: Sequence[int], masks: tuple[int, ...]) -> int:
    """Return the rank of an unpacked state."""
    return sum((word & mask).bit_count() for word, mask in zip(words, masks, strict=True))


def generate_rank_functions(masks: tuple[int, ...]) -> str:
    """Return the functions that compute ranks in a generated program."""
    terms = [f"popcount(ld(p, i + {w}) & {mask:#x})" for w, mask in enumerate(masks) if mask]
    head = f"RANKED = {int(bool(masks))}\n\ndef rank(p, i):\n    return {' + '.join(terms) or 0}\n"
    return head + (join_kernel_sources("max_rank") if masks else "")
