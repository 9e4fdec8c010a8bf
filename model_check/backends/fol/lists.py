"""Rewrite the uses of a computed list that do not depend on its order.

A filtered or sorted list has no first-order term for its element at an index. But its length is a
count, and a quantifier or ``max`` needs only the set of its elements. The ends of a filtered
list are at the least and the greatest position that pass the filter.
"""

from __future__ import annotations

from dataclasses import replace

from ...ir import nodes as n
from ...ir import walk
from ...ir.object_fields import substitute
from ...ir.sorts import INT, ElementSort, SeqSort, SetSort
from .loop_updates import LoopUpdates

__all__ = [
    "by_position",
    "elements_of",
    "is_computed",
    "is_mapped",
    "item_at_end",
    "length_of",
    "match_insertion_sort",
    "match_list_of_order",
    "match_sorted",
    "without_order",
]

ZERO, ONE = n.Literal(0, INT), n.Literal(1, INT)


def without_order(e: n.Expr) -> n.Expr:
    """Return the list that ``e`` copies or sorts, or else ``e``."""
    match e:
        case n.Slice(of, None, None):
            return without_order(of)
        case n.TupleItem(n.Fold(n.FoldOp.LOOP) as loop, i) if isinstance(e.sort, SeqSort):
            updates = LoopUpdates.of_fold(loop)
            return (updates and updates.inserted_elements(i)) or e
        case _:
            return e


def is_computed(e: n.Expr) -> bool:
    """Return whether an expression is a list that a comprehension or ``sorted`` helps to make."""
    if not isinstance(e.sort, SeqSort):
        return False
    e = without_order(e)
    if isinstance(e, n.Concat):
        return is_computed(e.left) or is_computed(e.right)
    if isinstance(e, n.LetIn):
        return is_computed(e.body)
    return isinstance(e, n.Fold) and e.op is n.FoldOp.SEQ


def is_mapped(e: n.Fold) -> bool:
    """Return whether a comprehension has one round for each element of a sequence."""
    g, *others = e.generators
    return not others and g.where is None and isinstance(g.domain.sort, SeqSort)


def elements_of(e: n.Expr) -> n.Expr:
    """Return the set of the elements of a list."""
    assert isinstance(e.sort, SeqSort)
    sort, x = SetSort(e.sort.of), n.Var("list element", e.sort.of)
    match e := without_order(e):
        case n.Concat():
            return n.UnionOf(elements_of(e.left), elements_of(e.right), sort, span=e.span)
        case n.LetIn():
            return replace(e, body=elements_of(e.body), sort=sort)
        case n.Fold(n.FoldOp.SEQ):
            return replace(e, op=n.FoldOp.SET, sort=sort)
        case n.Seq():
            return n.SetOf(e.items, sort, span=e.span)
        case _:
            each = n.Generator(x.name, x.sort, e, None)
            return n.Fold(n.FoldOp.SET, x, (each,), sort, span=e.span)


def length_of(e: n.Expr) -> n.Expr:
    """Return the length of a list. It does not evaluate the elements of a comprehension."""
    match e := without_order(e):
        case n.Concat():
            return n.Add(length_of(e.left), length_of(e.right), span=e.span)
        case n.LetIn():
            return replace(e, body=length_of(e.body), sort=INT)
        case n.Fold(n.FoldOp.SEQ) if is_mapped(e):
            return length_of(e.generators[0].domain)
        case n.Fold(n.FoldOp.SEQ):
            return replace(e, op=n.FoldOp.SUM, body=ONE, sort=INT)
        case _:
            return n.Size(e, span=e.span)


def match_sorted(e: n.Expr) -> tuple[n.Fold, bool] | None:
    """Recognise ``sorted`` of a comprehension with one generator, without a key. Return the
    comprehension, and whether the order is descending."""
    while isinstance(e, n.Slice) and e.low is None and e.high is None:
        e = e.of
    values = without_order(e)
    while isinstance(values, n.LetIn) and values.name not in walk.variable_names(values.body):
        values = values.body
    match e, values:
        case n.TupleItem(n.Fold() as loop, i), n.Fold(n.FoldOp.SEQ, _, (_,)) as unsorted:
            updates = LoopUpdates.of_fold(loop)
            is_descending = None if updates is None else updates.sorts_descending(i)
            return None if is_descending is None else (unsorted, is_descending)
        case _:
            return None


def match_insertion_sort(e: n.TupleItem) -> tuple[n.Fold, tuple[str, str], n.Expr] | None:
    """Recognise the result of ``sorted``. Return the unsorted list, two names for items, and the
    test that the first item goes before the second."""
    values = without_order(e)
    while isinstance(values, n.LetIn) and values.name not in walk.variable_names(values.body):
        values = values.body
    if not isinstance(values, n.Fold) or not isinstance(e.of, n.Fold):
        return None
    updates = LoopUpdates.of_fold(e.of)
    match updates and next(updates.changes(e.index))[1]:
        case n.Concat(_, n.Fold(generators=(n.Generator(later, of, _, n.Expr() as test),))):
            item = n.Var(f"item before {later}", of)
            return _as_test_of_items(values, item, later, test)
        case _:
            return None


def _as_test_of_items(
    values: n.Fold, item: n.Var, later: str, test: n.Expr
) -> tuple[n.Fold, tuple[str, str], n.Expr] | None:
    """The test compares the key of ``later`` with that of a round, which is the same expression of
    the round's item."""
    test = substitute(test, values.body, item)
    for i, part in enumerate(values.body.items if isinstance(values.body, n.Tuple) else ()):
        test = substitute(test, part, n.TupleItem(item, i, part.sort))
    if values.generators[0].name in walk.variable_names(test):
        return None
    return values, (item.name, later), test


def match_list_of_order(e: n.Expr) -> tuple[n.Fold, bool] | None:
    """Recognise a list that has one item for each element of a total order, as ``sorted(Node)`` and
    ``list(Node)`` do. Return it as a comprehension, and whether it starts at the greatest."""
    found = match_sorted(e)
    match without_order(e) if found is None else found[0]:
        case n.Fold(n.FoldOp.SEQ, value, (n.Generator(_, ElementSort(ordered=True)) as g,)) as each:
            if not isinstance(g.domain, n.WholeSort) or g.where is not None:
                return None
            if found is not None:
                return found if value == n.Var(g.name, g.sort) else None
            while isinstance(e, n.Slice) and e.low is None and e.high is None:
                e = e.of
            return (each, False) if e is each and not g.domain.as_set else None
        case _:
            return None


def item_at_end(e: n.Expr, *, is_last: bool) -> n.Expr | None:
    """Rewrite the first or last item of a filtered sequence, as that of the least or greatest
    position. Return None for any other list."""
    match e:
        case n.LetIn():
            inner = item_at_end(e.body, is_last=is_last)
            return inner and replace(e, body=inner, sort=inner.sort)
        case n.Fold(n.FoldOp.SEQ, _, (g,)) if g.where and isinstance(g.domain.sort, SeqSort):
            each = by_position(e)
            name, op = each.generators[0].name, n.FoldOp.MAX if is_last else n.FoldOp.MIN
            position = replace(each, op=op, body=n.Var(name, INT), sort=INT)
            return n.LetIn(name, position, each.body, each.body.sort, span=e.span)
        case _:
            return None


def by_position(e: n.Fold) -> n.Fold:
    """Let a comprehension range over the indices of its sequences, so that no two of its rounds
    bind the same values."""
    items: list[tuple[str, n.Expr]] = []

    def with_items(x: n.Expr) -> n.Expr:
        for name, item in reversed(items):
            if name in walk.variable_names(x):
                x = n.LetIn(name, item, x, x.sort, span=x.span)
        return x

    generators = []
    for g in e.generators:
        own = replace(g, domain=with_items(g.domain))
        if isinstance(g.domain.sort, SeqSort) and not isinstance(g.domain, n.Range):
            i = n.Var(f"index of {g.name}", INT)
            indices = n.Range(ZERO, n.Size(own.domain, span=g.span), SeqSort(INT))
            own = replace(g, name=i.name, sort=INT, domain=indices)
            items.append((g.name, n.SeqItem(g.domain, i, g.sort, span=g.domain.span)))
        generators.append(replace(own, where=g.where and with_items(g.where)))
    return replace(e, body=with_items(e.body), generators=tuple(generators))
