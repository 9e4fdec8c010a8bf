"""Encode cardinality constraints with quantifiers: "at least two" is "two distinct ones"."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import reduce
from itertools import combinations, combinations_with_replacement

from ...ir import nodes as n
from ...ir.sorts import SeqSort, SetSort, TupleSort
from . import terms as t
from .terms import Term
from .values import ElementFamily, nest_families, values_equal

__all__ = ["counted_set", "encode_cardinality_comparison"]

MAX_COUNT = 3
"""The largest number that a count may be compared with; each element needs its own variables."""


def encode_cardinality_comparison(
    e: n.Eq | n.Lt | n.Le, elements: Callable[[n.Expr], list[ElementFamily]]
) -> Term | None:
    """Encode a comparison of a count with a small literal, or return None for any other.
    ``elements`` returns the families of a set, with fresh variables on each call."""
    count, number = (e.right, e.left) if isinstance(e.left, n.Literal) else (e.left, e.right)
    k, of = number.value if isinstance(number, n.Literal) else None, counted_set(count)
    if of is None or k is None or not 0 <= k <= MAX_COUNT:
        return None
    first = elements(of)  # even for 0, to collect definedness obligations

    def at_least(many: int) -> Term:
        return (
            _distinct_elements_exist([first, *(elements(of) for _ in range(many - 1))])
            if many
            else t.TRUE
        )

    if isinstance(e, n.Eq):
        return t.conjunction((at_least(k), t.negate(at_least(k + 1))))
    if number is e.left:
        return at_least(k + isinstance(e, n.Lt))
    return t.negate(at_least(k + isinstance(e, n.Le)))


def counted_set(e: n.Expr) -> n.Expr | None:
    """Return the set whose size ``e`` is, or None. A sequence may have duplicates, so it is not
    one."""
    match e:
        case n.Size() if not isinstance(e.of.sort, SeqSort):
            return e.of
        case n.Fold(n.Op.SUM, n.If(test, n.Literal(1) as one, n.Literal(0)), (*outer, last)):
            last = replace(last, where=test if last.where is None else n.And((last.where, test)))
            return counted_set(replace(e, body=one, generators=(*outer, last)))
        case n.Fold(n.Op.SUM, n.Literal(1), over) if all(
            isinstance(g.domain, n.Range) or not isinstance(g.domain.sort, SeqSort) for g in over
        ):
            sort = TupleSort(tuple(g.sort for g in over))
            names = n.Tuple(tuple(n.Var(g.name, g.sort) for g in over), sort)
            return replace(e, op=n.Op.SET, body=names, sort=SetSort(sort))
        case _:
            return None


def _distinct_elements_exist(copies: list[list[ElementFamily]]) -> Term:
    """Build the formula that the copies of a set have pairwise distinct elements."""
    ways = []
    for places in combinations_with_replacement(range(len(copies[0])), len(copies)):
        chosen = [copy[i] for copy, i in zip(copies, places, strict=True)]
        apart = t.conjunction(
            t.negate(values_equal(a.value, b.value)) for a, b in combinations(chosen, 2)
        )
        whole = reduce(nest_families, chosen)
        ways.append(t.exists(whole.binders, whole.guard, apart, whole.patterns))
    return t.disjunction(ways)
