"""Encode cardinality constraints with quantifiers: "at least two" is "two distinct ones"."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import reduce
from itertools import combinations, combinations_with_replacement

from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import ElementSort, RecordSort, SeqSort, SetSort, TupleSort
from . import terms as t
from .terms import Term
from .values import ElementFamily, combine_nested_element_families, values_equal

__all__ = ["encode_cardinality_comparison", "match_set_size", "match_size_of_element_set"]

MAX_COUNT = 3
"""The largest number that a count may be compared with; each element needs its own variables."""


def encode_cardinality_comparison(
    e: n.Eq | n.Lt | n.Le, elements: Callable[[n.Expr], list[ElementFamily]]
) -> Term | None:
    """Encode a comparison of a count with a small literal, or return None for any other.
    ``elements`` returns the families of a set, with fresh variables on each call."""
    count, number = (e.right, e.left) if isinstance(e.left, n.Literal) else (e.left, e.right)
    k, of = number.value if isinstance(number, n.Literal) else None, match_set_size(count)
    if of is None or k is None or not 0 <= k <= MAX_COUNT:
        return None
    first = elements(of)  # even for 0, to collect definedness obligations

    def at_least(many: int) -> Term:
        return (
            _encode_distinct_elements_exist([first, *(elements(of) for _ in range(many - 1))])
            if many
            else t.TRUE
        )

    if isinstance(e, n.Eq):
        return t.conjunction((at_least(k), t.negate(at_least(k + 1))))
    if number is e.left:
        return at_least(k + isinstance(e, n.Lt))
    return t.negate(at_least(k + isinstance(e, n.Le)))


def match_set_size(e: n.Expr) -> n.Expr | None:
    """Return the set whose size ``e`` is, or None. A sequence may have duplicates, so it is not
    one."""
    match e:
        case n.Size() if not isinstance(e.of.sort, SeqSort):
            return e.of
        case n.LetIn() if (inner := match_set_size(e.body)) is not None:
            return replace(e, body=inner, sort=inner.sort)
        case n.Fold(n.FoldOp.SUM, n.If(test, n.Literal(1) as one, n.Literal(0)), (*outer, last)):
            last = replace(last, where=test if last.where is None else n.And((last.where, test)))
            return match_set_size(replace(e, body=one, generators=(*outer, last)))
        case n.Fold(n.FoldOp.SUM, n.Literal(1), over) if all(
            isinstance(g.domain, n.Range) or not isinstance(g.domain.sort, SeqSort) for g in over
        ):
            sort = TupleSort(tuple(g.sort for g in over))
            names = n.Tuple(tuple(n.Var(g.name, g.sort) for g in over), sort)
            return replace(e, op=n.FoldOp.SET, body=names, sort=SetSort(sort))
        case _:
            return None


def match_size_of_element_set(e: n.Expr) -> n.Expr | None:
    """Return a set of elements of one sort whose size ``e`` is, or None.

    To count the votes for one value is to count the voters: records or tuples that agree in all
    parts but one are as many as the values of that part.
    """
    counted = match_set_size(e)
    return None if counted is None else _project_to_equally_large_set(counted)


def _project_to_equally_large_set(counted: n.Expr) -> n.Expr | None:
    match counted:
        case n.Expr(sort=SetSort(ElementSort())):
            return counted
        case n.LetIn():
            inner = _project_to_equally_large_set(counted.body)
            return None if inner is None else replace(counted, body=inner, sort=inner.sort)
        case n.Fold(n.FoldOp.SET, n.Tuple((only,))):
            return _project_to_equally_large_set(
                replace(counted, body=only, sort=SetSort(only.sort))
            )
        case n.Fold(n.FoldOp.SET, n.Var(name), (g,)) if name == g.name:
            part = _find_only_unfixed_component(g)
            return None if part is None else replace(counted, body=part, sort=SetSort(part.sort))
        case n.Expr(sort=SetSort(of)) if not isinstance(counted, n.Fold):
            g = n.Generator("counted record", of, counted, None)
            return _project_to_equally_large_set(
                n.Fold(n.FoldOp.SET, n.Var(g.name, of), (g,), counted.sort)
            )
        case _:
            return None


def _find_only_unfixed_component(g: n.Generator) -> n.Expr | None:
    """Return the only part of a generator's variable that its filter does not fix, if there is one
    and it is an element."""
    tests = [] if g.where is None else list(_conjuncts(g.where))
    whole: n.Expr = n.Var(g.name, g.sort)
    for test in tests:
        if isinstance(test, n.IsRecord) and test.of == whole and whole.sort != test.record:
            whole = n.Cast(whole, test.record)
    parts: list[n.Expr] = []
    if isinstance(whole.sort, RecordSort):
        parts = [n.Attr(whole, name, sort) for name, sort in whole.sort.fields]
    elif isinstance(whole.sort, TupleSort):
        parts = [n.TupleItem(whole, i, sort) for i, sort in enumerate(whole.sort.items)]
    fixed = [
        side.of if isinstance(side, n.Some) else side
        for test in tests
        if isinstance(test, n.Eq)
        for side, other in ((test.left, test.right), (test.right, test.left))
        if g.name not in walk.variable_names(other)
    ]
    varying = [x for x in parts if x not in fixed]
    return varying[0] if len(varying) == 1 and isinstance(varying[0].sort, ElementSort) else None


def _conjuncts(e: n.Expr) -> Iterator[n.Expr]:
    if isinstance(e, n.And):
        for part in e.parts:
            yield from _conjuncts(part)
    else:
        yield e


def _encode_distinct_elements_exist(copies: list[list[ElementFamily]]) -> Term:
    """Build the formula that the copies of a set have pairwise distinct elements."""
    ways = []
    for places in combinations_with_replacement(range(len(copies[0])), len(copies)):
        chosen = [copy[i] for copy, i in zip(copies, places, strict=True)]
        apart = t.conjunction(
            t.negate(values_equal(a.value, b.value)) for a, b in combinations(chosen, 2)
        )
        whole = reduce(combine_nested_element_families, chosen)
        ways.append(t.exists(whole.binders, whole.guard, apart, whole.patterns))
    return t.disjunction(ways)
