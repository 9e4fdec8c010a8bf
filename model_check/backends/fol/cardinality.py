"""Recognise what a count counts, and encode "at least two" as "two distinct ones"."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator
from dataclasses import replace
from functools import reduce
from itertools import combinations, combinations_with_replacement

from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import (
    ElementSort,
    EnumSort,
    RecordSort,
    SeqSort,
    SetSort,
    Sort,
    SubsetSort,
    TupleSort,
)
from . import terms as t
from .terms import Term
from .values import ElementFamily, combine_nested_element_families, values_equal

__all__ = [
    "MAX_DISTINCT",
    "conjuncts",
    "encode_distinct_elements_exist",
    "find_owner",
    "has_distinct_values",
    "identify_members",
    "is_constant",
    "is_whole_sort",
    "key_sort_of",
    "match_set_size",
    "match_weighted_sum",
    "may_select_by_state",
    "rename_bound_variables",
    "split_intersection",
]

MAX_DISTINCT = 4
"""The most distinct elements that a formula names; each needs its own variables."""

SENDERS = ("sender", "source", "src", "voter", "acceptor")
"""The fields by which records are counted, where several would do."""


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


def match_weighted_sum(e: n.Expr) -> tuple[n.Expr, n.Expr, bool, n.Var, n.Expr] | None:
    """Recognise a sum of the constant weights of elements. Return the set that it ranges over, the
    two results of :func:`identify_members`, a variable for an element, and the weight of that."""
    match e:
        case n.Fold(n.FoldOp.SUM, n.If(test, weight, n.Literal(0)), (g,)):
            g = replace(g, where=test if g.where is None else n.And((g.where, test)))
            return match_weighted_sum(replace(e, body=weight, generators=(g,)))
        case n.Fold(n.FoldOp.SUM, weight, (g,)) if isinstance(g.domain.sort, SetSort | SubsetSort):
            of = n.Fold(n.FoldOp.SET, n.Var(g.name, g.sort), (g,), SetSort(g.sort), span=e.span)
            parts = _varying_parts(g)
            for key in (x for x in parts if isinstance(x.sort, ElementSort)):
                element = n.Var("weighed element", key.sort)
                own = _replace(weight, key, element)
                if is_constant(own, {element.name}) and not walk.may_raise_error(own):
                    keys = replace(of, body=key, sort=SetSort(key.sort))
                    return of, keys, len(parts) == 1, element, own
            return None
        case _:
            return None


def _replace(e: n.Expr, old: n.Expr, new: n.Expr) -> n.Expr:
    if not walk.variable_names(old).isdisjoint(walk.bound_names(e)):
        return e
    return new if e == old else walk.map_children(lambda x: _replace(x, old, new), e)


def identify_members(counted: n.Expr, preferred: Collection[Sort]) -> tuple[n.Expr, bool]:
    """Return a set of elements that stand for the members of a set, or else the set itself, and
    whether it is certainly as large. If not, it is a comprehension with one round for each member.

    To count the votes for one value is to count the voters: records or tuples that agree in all
    parts but one are as many as the values of that part.
    """
    match counted:
        case n.Expr(sort=SetSort(ElementSort() | EnumSort())):
            return counted, True
        case n.Fold(generators=(g,)) if has_distinct_values(counted):
            parts = [leaf for x in _varying_parts(g) for leaf in _components(x)]
            keys = [x for x in parts if isinstance(x.sort, ElementSort | EnumSort)]
            if not keys:
                return counted, True
            key = max(keys, key=lambda x: (x.sort in preferred, getattr(x, "name", "") in SENDERS))
            return replace(counted, body=key, sort=SetSort(key.sort)), len(parts) == 1
        case n.Expr(sort=SetSort(of)):
            g = n.Generator("counted record", of, counted, None)
            every = n.Fold(n.FoldOp.SET, n.Var(g.name, of), (g,), counted.sort, span=counted.span)
            return identify_members(every, preferred)
        case _:
            return counted, True


def key_sort_of(g: n.Generator) -> Sort:
    """Return the sort of what tells the rounds of a generator apart: for a dict, of its keys."""
    is_dict = isinstance(g.domain.sort, SetSort) and g.domain.sort.is_dict
    return g.sort.items[0] if is_dict and isinstance(g.sort, TupleSort) else g.sort


def has_distinct_values(e: n.Fold) -> bool:
    """Return whether the text of a set comprehension shows that each round adds a new element."""
    leaves = list(_leaves(e.body))
    return e.op is n.FoldOp.SET and all(
        n.Var(g.name, g.sort) in leaves
        and (isinstance(g.domain, n.Range) or not isinstance(g.domain.sort, SeqSort))
        for g in e.generators
    )


def _leaves(e: n.Expr) -> Iterator[n.Expr]:
    """Yield the expressions whose values can be read back from the value of ``e``."""
    if isinstance(e, n.Tuple | n.Record | n.Cast | n.Some):
        for part in walk.children(e):
            yield from _leaves(part)
    else:
        yield e


def _components(e: n.Expr) -> list[n.Expr]:
    """Return the fields of nested records and tuples."""
    if isinstance(e.sort, RecordSort):
        return [y for name, of in e.sort.fields for y in _components(n.Attr(e, name, of))]
    if isinstance(e.sort, TupleSort):
        return [y for i, of in enumerate(e.sort.items) for y in _components(n.TupleItem(e, i, of))]
    return [e]


def _varying_parts(g: n.Generator) -> list[n.Expr]:
    """Return the parts of a generator's variable that its filter does not fix."""
    tests = [] if g.where is None else list(conjuncts(g.where))
    whole: n.Expr = n.Var(g.name, g.sort)
    for test in tests:
        if isinstance(test, n.IsRecord) and test.of == whole and whole.sort != test.record:
            whole = n.Cast(whole, test.record)
    parts: list[n.Expr] = [whole]
    if isinstance(g.sort, TupleSort) and getattr(g.domain.sort, "is_dict", False):
        parts = [n.TupleItem(whole, 0, g.sort.items[0])]
    elif isinstance(whole.sort, RecordSort):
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
    return [x for x in parts if x not in fixed] or parts


def split_intersection(e: n.Expr) -> Iterator[tuple[n.Expr, n.Expr]]:
    """Yield pairs of sets whose intersection is ``e``."""
    if isinstance(e, n.Intersect):
        yield from ((e.left, e.right), (e.right, e.left))
    elif isinstance(e, n.Fold) and e.op is n.FoldOp.SET and len(e.generators) == 1:
        (g,) = e.generators
        if e.body == n.Var(g.name, g.sort):
            yield g.domain, e
        for test in conjuncts(g.where) if g.where is not None else ():
            if isinstance(test, n.In) and test.of == e.body:
                if g.name not in walk.variable_names(test.collection):
                    yield test.collection, e


def find_owner(counted: n.Expr, sort: ElementSort) -> n.Expr | None:
    """Guess the node that does the counting: one that the set excludes, or else mentions."""
    if not isinstance(counted.sort, SetSort):
        return None
    bound, every = walk.bound_names(counted), list(walk.subexpressions(counted))
    differences = (e.of for e in every if isinstance(e, n.Not) and isinstance(e.of, n.Eq))
    for e in (*(x for test in differences for x in walk.children(test)), *every):
        if e.sort == sort and walk.variable_names(e).isdisjoint(bound):
            if not walk.may_raise_error(e):
                return e
    return None


def is_constant(e: n.Expr, bound: Collection[str] = ()) -> bool:
    """Return whether an expression reads no field, and no variable from outside but ``bound``."""
    match e:
        case n.Var():
            return e.name in bound
        case n.LetIn():
            return is_constant(e.value, bound) and is_constant(e.body, {*bound, e.name})
        case n.Fold():
            inner = set(bound)
            for g in e.generators:
                if not is_constant(g.domain, inner):
                    return False
                inner.add(g.name)
                if g.where is not None and not is_constant(g.where, inner):
                    return False
            return is_constant(e.body, inner) and (not e.default or is_constant(e.default, bound))
        case _:
            is_field = isinstance(e, n.Field | n.NextField)
            return not is_field and all(is_constant(x, bound) for x in walk.children(e))


def may_select_by_state(e: n.Expr, may_local_select: Callable[[n.Var], bool]) -> bool:
    """Return whether a set's domains or filters read a field, or a local set that may. A node's own
    name is stored in a field, but never changes."""
    parts = walk.children(e)
    match e:
        case n.Attr(_, "me"):
            return False
        case n.Field():
            return True
        case n.Var(_, SetSort()):
            return may_local_select(e)
        case n.Fold(n.FoldOp.SET):
            parts = [x for g in e.generators for x in (g.domain, g.where) if x]
        case _:
            pass
    return any(may_select_by_state(x, may_local_select) for x in parts)


def is_whole_sort(counted: n.Expr) -> bool:
    """Return whether a set is written as all elements of a sort."""
    match counted:
        case n.Fold(n.FoldOp.SET, n.Var(name), (n.Generator(bound, _, domain, None),)):
            return name == bound and is_whole_sort(domain)
        case _:
            return isinstance(counted, n.WholeSort)


def rename_bound_variables(e: n.Expr) -> n.Expr:
    """Rename the bound variables, so that a count that is written twice is equal to itself."""
    return walk.rename_variables(e, {x: f"bound {i}" for i, x in enumerate(walk.bound_names(e))})


def conjuncts(e: n.Expr) -> Iterator[n.Expr]:
    """Yield the operands of nested conjunctions."""
    if isinstance(e, n.And):
        for part in e.parts:
            yield from conjuncts(part)
    else:
        yield e


def encode_distinct_elements_exist(copies: list[list[ElementFamily]]) -> Term:
    """Build the formula that the copies of a set have pairwise distinct elements."""
    if not copies:
        return t.TRUE
    ways = []
    for places in combinations_with_replacement(range(len(copies[0])), len(copies)):
        chosen = [copy[i] for copy, i in zip(copies, places, strict=True)]
        apart = t.conjunction(
            t.negate(values_equal(a.value, b.value)) for a, b in combinations(chosen, 2)
        )
        whole = reduce(combine_nested_element_families, chosen)
        ways.append(t.exists(whole.binders, whole.guard, apart, whole.patterns))
    return t.disjunction(ways)
