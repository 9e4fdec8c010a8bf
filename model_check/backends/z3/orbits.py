"""Symmetry breaking for parameters: one choice from each orbit is enough.

In a free state nothing distinguishes the elements of a sort. If some choice of parameters leads
from a state that satisfies the invariant to one that does not, then so does every permuted choice,
from the permuted state. So only the first choice of each orbit needs a query.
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
    """The permutations, without the identity, that fix the parameters chosen so far."""

    group: tuple[Permutation, ...]
    symmetry: Symmetry | None

    def first(self, sort: Sort, values: Iterable[Value]) -> Iterator[tuple[Value, Alike]]:
        """Yield the first value of each orbit, with its stabiliser.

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
"""The trivial group: every choice is its own orbit."""

MOST = 1_000
"""Larger groups are reduced to the permutations of sorts with up to four elements."""


def alike(spec: n.Spec, codec: Codec) -> Alike:
    """Return the symmetry of an instance: the permutations of unordered sorts that preserve its
    quorum systems and its constants."""
    free = [s for s in spec.sorts if isinstance(s, ElementSort) and not s.ordered]
    if math.prod(math.factorial(codec.size(s)) for s in free) > MOST:
        free = [s for s in free if codec.size(s) <= 4]
    symmetry = Symmetry(spec, codec, Cells(spec, codec))
    return Alike(tuple(symmetry.permutations(free))[1:], symmetry)
