"""Choices that look alike: of each orbit of parameters, one is enough.

In a free state nothing distinguishes the elements of a sort. If some choice of parameters leads
from a state with the invariant to one without, then so does each choice that a permutation of the
elements makes of it, from the permuted state. It is enough to ask about the first of them.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator

from ....spec.lang.classes import dataclass
from ...ir import nodes as n
from ...ir.sorts import ElementSort, Sort
from ..cells import Cells
from ..codec import Codec, Value
from ..symmetry import Permutation, Symmetry

__all__ = ["NOT_ALIKE", "Alike", "alike"]


@dataclass(frozen=True)
class Alike:
    """The permutations, the identity left out, under which what has been chosen stays the same."""

    group: tuple[Permutation, ...]
    symmetry: Symmetry | None

    def first(self, sort: Sort, values: Iterable[Value]) -> Iterator[tuple[Value, Alike]]:
        """The first of each orbit of values, with the permutations that leave it where it is.

        The values must be closed under the group.
        """
        if not self.group or self.symmetry is None:
            for v in values:
                yield v, self
            return
        moves = [(p, self.symmetry.mover(sort, p)) for p in self.group]
        seen: set[Value] = set()
        for v in values:
            if v in seen:
                continue
            still = []
            for p, move in moves:
                image = v if move is None else move(v)
                if image == v:
                    still.append(p)
                else:
                    seen.add(image)
            yield v, Alike(tuple(still), self.symmetry)


NOT_ALIKE = Alike((), None)
"""Every choice is one of its own."""

MOST = 1_000
"""Larger groups are cut down to the permutations of sorts with up to four elements."""


def alike(spec: n.Spec, codec: Codec) -> Alike:
    """The symmetry of an instance: permutations of sorts without an order that carry its quorum
    systems to themselves and leave its constants as they are."""
    free = [s for s in spec.sorts if isinstance(s, ElementSort) and not s.ordered]
    if math.prod(math.factorial(codec.size(s)) for s in free) > MOST:
        free = [s for s in free if codec.size(s) <= 4]
    symmetry = Symmetry(spec, codec, Cells(spec, codec))
    return Alike(tuple(symmetry.permutations(free))[1:], symmetry)
