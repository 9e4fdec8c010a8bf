"""Branch coverage in native code: a flag in scratch memory for each outcome of a test in an action.

Translation validation uses the flags to find a stored state for each branch that the search took,
however rare. Setting a flag is one store, and needs no jump.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...ir import nodes as n
from ...ir import walk

__all__ = ["number_branch_flags"]


def number_branch_flags(actions: Sequence[n.Action]) -> dict[int, int]:
    """Map the identity of each branching node to the first of its two flags, for false and true."""
    nodes = dict.fromkeys(id(x) for action in actions for x in _branching_nodes(action))
    return {node: 2 * i for i, node in enumerate(nodes)}


def _branching_nodes(action: n.Action) -> Iterator[n.Branch | n.If]:
    """Yield the ``if`` statements and conditional expressions. Those in comprehensions and
    quantifiers are left out, because these may be evaluated on all elements at once."""
    for statement in walk.statements_in(action.body):
        if isinstance(statement, n.Branch):
            yield statement
        work = list(walk.direct_expressions(statement))
        for e in work:  # the list grows during iteration
            if isinstance(e, n.If):
                yield e
            if not isinstance(e, n.Fold | n.MapComprehension):
                work += walk.children(e)
