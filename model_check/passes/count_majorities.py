"""Replace each test for a quorum by a count, given that the quorums are the majorities.

``any(all(p(s) for s in q) for q in Quorum)`` becomes ``2 * sum(p(s) for s in Id) > len(Id)``.
The prover can then relate it to the other counts of a protocol.

**In** an inlined specification. **Out** one that has the same values wherever the quorums are the
majorities. It evaluates ``p`` for every element, and so may raise more errors, but never fewer.
**Keeps** every other use of the sort.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace
from functools import partial

from ..ir import nodes as n
from ..ir import walk
from ..ir.sorts import INT, SetSort, SubsetSort

__all__ = ["count_majorities"]


def count_majorities(spec: n.Spec, sorts: Collection[str]) -> n.Spec:
    """Rewrite the tests for the sorts of quorums that have these names."""
    return walk.map_spec_expressions(partial(_rewrite, sorts), spec) if sorts else spec


def _rewrite(sorts: Collection[str], e: n.Expr) -> n.Expr:
    match e := walk.map_children(partial(_rewrite, sorts), e):
        case n.Fold(
            n.FoldOp.ANY,
            n.Fold(
                n.FoldOp.ALL, test, (n.Generator(_, _, n.SubsetMembers(n.Var(read)), None) as g,)
            ),
            (n.Generator(quorum, SubsetSort(name, of), n.WholeSort(), None),),
        ) if name in sorts and read == quorum and quorum not in walk.variable_names(test):
            at = e.span
            every = n.WholeSort(of, SetSort(of), span=at)
            each = replace(g, domain=every, where=test)
            found = n.Fold(n.FoldOp.SET, n.Var(g.name, of, span=at), (each,), every.sort, span=at)
            twice = n.Mul(n.Literal(2, INT, span=at), n.Size(found, span=at), span=at)
            return n.Lt(n.Size(every, span=at), twice, span=at)
        case _:
            return e
