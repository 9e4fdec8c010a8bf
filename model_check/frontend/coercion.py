"""Make Python's implicit conversions explicit in the IR.

There are three: widening a value to a larger sort, unwrapping an optional value (a run-time error
if it is None), and narrowing a sort after a test.
"""

from __future__ import annotations

from collections.abc import Callable

from ..ir import nodes as n
from ..ir import sorts as ir
from ..ir.sorts import NEVER, NeverSort, is_ordered, is_subsort
from .python_sorts import (
    CounterSort,
    DictSort,
    FrozenDictSort,
    ListSort,
    NamedTupleSort,
    is_mutable,
)

__all__ = [
    "COLLECTIONS",
    "NOTHING",
    "Facts",
    "cast_with_type_test",
    "element_sort_of",
    "has_unknown_element_sort",
    "int_literal",
    "is_ordered_domain",
    "join_sorts",
    "make_filter_to_element_sort",
    "make_nonempty_test",
    "merge_narrowings",
    "narrow_to_sort",
    "show_sort",
    "strip_narrowing",
    "strip_optional",
    "try_coerce",
    "union_of_records",
    "unwrap_optional",
    "unwrap_with_none_check",
]  # fmt: skip

COLLECTIONS = (ir.SetSort, ir.BagSort, ir.SeqSort)
NOTHING = ir.OptionSort(NEVER)
"""The sort of a value that is known to be None."""

Facts = dict[str, ir.Sort]
"""The narrowed sorts of names and attribute paths at one program point."""

Items = tuple[n.Expr, ...]


# ------------------------------------------------------------------------------------- sorts
def join_sorts(a: ir.Sort, b: ir.Sort) -> ir.Sort | None:
    """Return the least upper bound of two sorts, or None if there is none."""
    if is_subsort(a, b):
        return b
    if is_subsort(b, a):
        return a
    if isinstance(a, ir.OptionSort) or isinstance(b, ir.OptionSort):
        inner = join_sorts(strip_optional(a), strip_optional(b))
        return ir.OptionSort(inner) if inner is not None else None
    if isinstance(a, COLLECTIONS) and isinstance(b, COLLECTIONS) and type(a) is type(b):
        inner = join_sorts(a.of, b.of)
        return type(a)(inner) if inner is not None else None
    if isinstance(a, DictSort) and isinstance(b, DictSort) and a.is_map == b.is_map:
        if type(a) is not type(b):
            return None
        return a if b.key == NEVER else b if a.key == NEVER else None
    if isinstance(a, ir.TupleSort) and isinstance(b, ir.TupleSort):
        if len(a.items) != len(b.items):
            return None
        sorts = [join_sorts(x, y) for x, y in zip(a.items, b.items, strict=True)]
        return None if None in sorts else ir.TupleSort(tuple(s for s in sorts if s is not None))
    if _is_tagged_in(a, b) or _is_tagged_in(b, a):
        return b if _is_tagged_in(a, b) else a
    records = [r for s in (a, b) for r in ir.record_alternatives(s)]
    lengths = [len(r.fields) for r in set(records) if isinstance(r, NamedTupleSort)]
    if len(set(lengths)) < len(lengths):  # they could be equal in Python
        return None
    if len(records) > 1 and all(ir.record_alternatives(s) for s in (a, b)):
        return ir.UnionSort(tuple(dict.fromkeys(records)))
    return None


def _is_tagged_in(element: ir.Sort, union: ir.Sort) -> bool:
    """Return whether the first is not a record, and the second a union that lists it."""
    is_element = isinstance(element, ir.Taggable)
    return is_element and element in map(ir.untag, ir.record_alternatives(union))


def merge_narrowings(ways: list[Facts]) -> Facts:
    """Merge the narrowed sorts of alternative paths, of which there is at least one."""
    found: dict[str, ir.Sort | None] = dict(ways[0])
    for facts in ways[1:]:
        found = {
            path: join_sorts(sort, facts[path])
            for path, sort in found.items()
            if sort is not None and path in facts
        }
    return {path: sort for path, sort in found.items() if sort is not None}


def strip_optional(sort: ir.Sort) -> ir.Sort:
    """Return the sort without None."""
    return sort.of if isinstance(sort, ir.OptionSort) else sort


def union_of_records(records: tuple[ir.RecordSort, ...]) -> ir.Sort:
    """Return the union sort of one or more record classes."""
    return ir.untag(records[0]) if len(records) == 1 else ir.UnionSort(records)


def has_unknown_element_sort(sort: ir.Sort) -> bool:
    """Return whether the element sort of an empty collection, or of None, is still unknown."""
    match sort:
        case NeverSort():
            return True
        case ir.OptionSort() | ir.SetSort() | ir.SeqSort():
            return has_unknown_element_sort(sort.of)
        case ir.TupleSort():
            return any(has_unknown_element_sort(s) for s in sort.items)
        case DictSort():
            return has_unknown_element_sort(sort.pair_sort)
        case _:
            return False


def show_sort(sort: ir.Sort) -> str:
    """Format a sort as the user would write it."""
    match sort:
        case NeverSort() | ir.OptionSort(of=NeverSort()):
            return "None"
        case ir.SetSort(of=NeverSort()) | ListSort(of=NeverSort()) | DictSort(key=NeverSort()) if (
            is_mutable(sort)
        ):
            return f"an empty {str(sort).partition('[')[0]}"
        case ir.SetSort(of=NeverSort()):
            return "an empty frozenset"
        case ir.SeqSort(of=NeverSort()):
            return "an empty tuple"
        case _:
            return str(sort).replace("? | None", "None").replace("?", "...")


# ------------------------------------------------------------------------------- expressions
def try_coerce(e: n.Expr, sort: ir.Sort) -> n.Expr | None:
    """Convert ``e`` to ``sort``. Return None if it can never have that sort."""
    match e:
        case n.If():
            then, orelse = try_coerce(e.then, sort), try_coerce(e.orelse, sort)
            if then is None or orelse is None:
                return None
            return n.If(e.test, then, orelse, sort, span=e.span)
        case n.Literal(value=None):
            optional = isinstance(sort, ir.OptionSort)
            return n.Literal(None, sort, span=e.span) if optional else None
        case _ if (
            (is_mutable(sort) or is_mutable(e.sort))
            and isinstance(sort, COLLECTIONS)
            and type(strip_optional(e.sort)) is not type(sort)
        ):
            return None  # a list is not a tuple, nor a set a frozenset
        case _ if {type(sort), type(e.sort)} == {DictSort, CounterSort}:
            return None  # a dict is not a Counter
        case n.SetOf(items=(), sort=DictSort(is_map=False)) if isinstance(sort, DictSort):
            return None if sort.is_map else n.SetOf((), sort, span=e.span)
        case n.SetOf(items=()) if type(e.sort) is ir.SetSort and isinstance(sort, FrozenDictSort):
            return n.SetOf((), sort, span=e.span)  # as a constant, it is an empty frozenset
        case n.Seq() | n.Tuple() if isinstance(sort, ir.SeqSort):
            return _coerce_items(e.items, sort.of, lambda xs: n.Seq(xs, sort, span=e.span))
        case n.Tuple() if isinstance(sort, ir.TupleSort) and len(sort.items) == len(e.items):
            parts = [try_coerce(x, s) for x, s in zip(e.items, sort.items, strict=True)]
            whole = tuple(p for p in parts if p is not None)
            return n.Tuple(whole, sort, span=e.span) if len(whole) == len(parts) else None
        case n.SetOf() if isinstance(sort, ir.SetSort) and isinstance(e.sort, ir.SetSort):
            return _coerce_items(e.items, sort.of, lambda xs: n.SetOf(xs, sort, span=e.span))
        case n.Fold(op=n.FoldOp.SET | n.FoldOp.SEQ) if isinstance(sort, ir.SetSort | ir.SeqSort):
            body = try_coerce(e.body, sort.of)
            if body is not None and type(e.sort) is type(sort):
                return n.Fold(e.op, body, e.generators, sort, span=e.span)
        case n.Concat() | n.UnionOf() | n.Intersect() | n.SetMinus() | n.Slice() if isinstance(
            sort, ir.OptionSort
        ):
            pass  # the result becomes optional, not the operands
        case n.Concat() | n.UnionOf() | n.Intersect() | n.SetMinus() if has_unknown_element_sort(
            e.sort
        ):
            left, right = try_coerce(e.left, sort), try_coerce(e.right, sort)
            if left is not None and right is not None:
                return type(e)(left, right, sort, span=e.span)
        case n.Some() if not is_subsort(e.sort, sort) or has_unknown_element_sort(e.sort):
            return try_coerce(e.of, sort)
        case n.Slice() if has_unknown_element_sort(e.sort):
            of = try_coerce(e.of, sort)
            return None if of is None else n.Slice(of, e.low, e.high, sort, span=e.span)
    if is_subsort(e.sort, sort):
        return e
    if isinstance(e.sort, ir.Taggable) and _is_tagged_in(e.sort, sort):
        return n.Record(ir.tag_element_sort(e.sort), (e,), span=e.span)
    if isinstance(e.sort, ir.TupleSort) and isinstance(sort, ir.SeqSort | ir.TupleSort):
        apart = n.Tuple(_tuple_components(e), e.sort, span=e.span)
        return None if isinstance(e, n.Tuple) else try_coerce(apart, sort)
    if isinstance(sort, ir.OptionSort) and not isinstance(e.sort, ir.OptionSort):
        inner = try_coerce(e, sort.of)
        return n.Some(inner, sort, span=e.span) if inner is not None else None
    if isinstance(e.sort, ir.OptionSort) and not isinstance(sort, ir.OptionSort):
        return try_coerce(unwrap_optional(e, passed_on=True), sort)
    if isinstance(e.sort, ir.OptionSort):
        absent, nothing = n.IsNone(e, span=e.span), n.Literal(None, e.sort, span=e.span)
        return try_coerce(n.If(absent, nothing, unwrap_optional(e), e.sort, span=e.span), sort)
    if isinstance(sort, ir.SetSort | ir.SeqSort) and type(e.sort) is type(sort):
        return None if is_mutable(sort) else _coerce_elementwise(e, sort)
    return None


def _coerce_elementwise(e: n.Expr, sort: ir.SetSort | ir.SeqSort) -> n.Expr | None:
    """Convert a collection to ``sort`` by converting each element."""
    of = element_sort_of(e)
    name = f"each {of}"  # cannot clash with a user's name or with a nested conversion
    body = try_coerce(n.Var(name, of, span=e.span), sort.of)
    if body is None:
        return None
    generator = n.Generator(name, of, e, None, span=e.span)
    op = n.FoldOp.SET if isinstance(sort, ir.SetSort) else n.FoldOp.SEQ
    return n.Fold(op, body, (generator,), sort, span=e.span)


def cast_with_type_test(e: n.Expr, sort: ir.Sort) -> tuple[n.Expr | None, n.Expr] | None:
    """Cast ``e`` to ``sort`` for a lookup in a collection, where a value of another sort is not an
    error: None is simply not in a set of nodes.

    Return a test that the cast succeeds (None if it always does) and the cast value, or None if the
    cast never succeeds.
    """
    span = e.span
    tests: list[n.Expr | None]
    if join_sorts(e.sort, sort) in (sort, None):
        result = try_coerce(e, sort)
        return None if result is None else (None, result)
    if isinstance(e.sort, ir.OptionSort):
        absent, inner = n.IsNone(e, span=span), cast_with_type_test(unwrap_optional(e), sort)
        if inner is None or e.sort == NOTHING:
            return None
        test, result = inner
        if isinstance(sort, ir.OptionSort):
            result = n.If(absent, n.Literal(None, sort, span=span), result, sort, span=span)
            return (test and n.Or((absent, test), span=span)), result
        tests = [n.Not(absent, span=span), test]
    elif isinstance(sort, ir.OptionSort):
        inner = cast_with_type_test(e, sort.of)
        return inner and (inner[0], n.Some(inner[1], sort, span=span))
    elif isinstance(sort, ir.TupleSort):
        parts = [
            p for p in map(cast_with_type_test, _tuple_components(e), sort.items) if p is not None
        ]
        if len(parts) < len(sort.items):
            return None
        tests, result = (
            [test for test, _ in parts],
            n.Tuple(tuple(x for _, x in parts), sort, span=span),
        )
    elif isinstance(sort, ir.SetSort | ir.SeqSort) and not is_mutable(sort):
        kept = make_filter_to_element_sort(e, sort)
        if kept is None:
            return None
        return n.Eq(n.Size(e, span=span), n.Size(kept, span=span), span=span), kept
    elif common := tuple(
        r
        for r in ir.record_alternatives(e.sort)
        if r in ir.record_alternatives(sort) or ir.untag(r) == sort
    ):
        tests = [n.Or(tuple(n.IsRecord(e, r, span=span) for r in common), span=span)]
        result = narrow_to_sort(e, union_of_records(common))
        result = try_coerce(result, sort) or result
    else:
        return None
    asked = tuple(test for test in tests if test is not None)
    return (n.And(asked, span=span) if len(asked) > 1 else next(iter(asked), None)), result


def make_filter_to_element_sort(e: n.Expr, sort: ir.SetSort | ir.SeqSort) -> n.Expr | None:
    """Filter a collection to the elements that a collection of ``sort`` can hold."""
    of = element_sort_of(e)
    each = n.Var(f"each {of}", of, span=e.span)
    taken = cast_with_type_test(each, sort.of)
    if taken is None:
        return None
    generator = n.Generator(each.name, of, e, taken[0], span=e.span)
    op = n.FoldOp.SET if isinstance(sort, ir.SetSort) else n.FoldOp.SEQ
    return n.Fold(op, taken[1], (generator,), sort, span=e.span)


def _tuple_components(e: n.Expr) -> Items:
    assert isinstance(e.sort, ir.TupleSort)
    if isinstance(e, n.Tuple):
        return e.items
    return tuple(n.TupleItem(e, i, s, span=e.span) for i, s in enumerate(e.sort.items))


def _coerce_items(items: Items, sort: ir.Sort, make: Callable[[Items], n.Expr]) -> n.Expr | None:
    parts = [try_coerce(x, sort) for x in items]
    return None if None in parts else make(tuple(p for p in parts if p is not None))


def unwrap_optional(e: n.Expr, *, passed_on: bool = False) -> n.Expr:
    """Unwrap ``e`` if it is optional."""
    if isinstance(e.sort, ir.OptionSort):
        return n.Unwrap(e, e.sort.of, passed_on, span=e.span)
    return e


def unwrap_with_none_check(e: n.Expr) -> n.Expr:
    """Unwrap an operand for which Python raises an error if it is None. It gets a test of its own,
    because what the operation is translated to may not look at it, as in ``tuple(log)``."""
    return unwrap_optional(e, passed_on=True)


def narrow_to_sort(e: n.Expr, sort: ir.Sort) -> n.Expr:
    """Narrow ``e`` to a sort that earlier tests have established."""
    if isinstance(e.sort, ir.OptionSort) and isinstance(sort, ir.OptionSort):
        if sort in (e.sort, NOTHING) or not is_subsort(sort, e.sort):
            return e
        inner = n.Some(narrow_to_sort(unwrap_optional(e), sort.of), sort, span=e.span)
        nothing = n.Literal(None, sort, span=e.span)
        return n.If(n.IsNone(e, span=e.span), nothing, inner, sort, span=e.span)
    if not isinstance(sort, ir.OptionSort):
        e = unwrap_optional(e)
    if isinstance(e.sort, ir.UnionSort) and sort != e.sort and is_subsort(sort, e.sort):
        e = n.Cast(e, sort, span=e.span)
    elif isinstance(sort, ir.Taggable) and _is_tagged_in(sort, e.sort):
        tagged = ir.tag_element_sort(sort)
        e = e if e.sort == tagged else n.Cast(e, tagged, span=e.span)
        e = n.Attr(e, ir.TAGGED_FIELD, sort, span=e.span)
    return e


def strip_narrowing(e: n.Expr) -> n.Expr:
    """Remove narrowing casts, so that a record has its declared sort again."""
    while isinstance(e, n.Cast):
        e = e.of
    return e


def int_literal(value: int, e: n.Expr | n.Stmt) -> n.Literal:
    """Build an int literal that is not in the source, with the span of ``e``."""
    return n.Literal(value, ir.INT, span=e.span)


def make_nonempty_test(e: n.Expr) -> n.Expr:
    return n.Lt(int_literal(0, e), n.Size(e, span=e.span), span=e.span)


def element_sort_of(collection: n.Expr) -> ir.Sort:
    """Return the sort of the elements of a collection."""
    assert isinstance(collection.sort, COLLECTIONS)
    return collection.sort.of


def is_ordered_domain(domain: n.Expr) -> bool:
    """Return whether a domain is ordered: a sequence, range, total order or enumeration."""
    if isinstance(domain, n.WholeSort):
        return not domain.as_set and (isinstance(domain.of, ir.EnumSort) or is_ordered(domain.of))
    return isinstance(domain.sort, ir.SeqSort)
