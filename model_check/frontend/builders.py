"""Build the small IR expressions into which several Python constructs are lowered."""

from __future__ import annotations

from collections.abc import Callable

from ...spec.lang.errors import Span
from ..ir import nodes as n
from ..ir import sorts as ir
from .python_sorts import NamedTupleSort
from .scope import Scope

__all__ = [
    "bool_to_int",
    "fresh_variable",
    "make_assertion",
    "make_bool_literal",
    "make_generator",
    "make_int_literal",
    "make_left_fold",
    "make_let_expression",
    "make_reversed_sequence",
    "make_tuple",
    "tuple_items",
    "unwrap_from_option",
    "widen_to_sort",
    "wrap_in_option",
]  # fmt: skip


def make_int_literal(value: int, span: Span) -> n.Literal:
    return n.Literal(value, ir.INT, span=span)


def make_bool_literal(value: bool, span: Span) -> n.Literal:
    return n.Literal(value, ir.BOOL, span=span)


def bool_to_int(e: n.Expr) -> n.Expr:
    return n.If(e, make_int_literal(1, e.span), make_int_literal(0, e.span), ir.INT, span=e.span)


def fresh_variable(scope: Scope, name: str, sort: ir.Sort, span: Span) -> n.Var:
    return n.Var(scope.names.fresh(name), sort, span=span)


def make_generator(x: n.Var, domain: n.Expr, where: n.Expr | None = None) -> n.Generator:
    """Build the generator ``for x in domain if where``."""
    return n.Generator(x.name, x.sort, domain, where, span=x.span)


def make_tuple(*items: n.Expr) -> n.Tuple:
    return n.Tuple(items, ir.TupleSort(tuple(x.sort for x in items)), span=items[0].span)


def tuple_items(e: n.Expr) -> tuple[n.Expr, ...] | None:
    """Return the items of a tuple of fixed length or a named tuple, or None for another value."""
    if isinstance(e, n.Tuple):
        return e.items
    if isinstance(e.sort, ir.TupleSort):
        return tuple(n.TupleItem(e, i, x, span=e.span) for i, x in enumerate(e.sort.items))
    if isinstance(e.sort, NamedTupleSort):
        return tuple(n.Attr(e, name, x, span=e.span) for name, x in e.sort.fields)
    return None


def make_let_expression(scope: Scope, value: n.Expr, use: Callable[[n.Expr], n.Expr]) -> n.Expr:
    """Evaluate ``value`` exactly once, and then the expression that ``use`` builds from it."""
    if isinstance(value, n.Var | n.Literal | n.Field):
        return use(value)
    x = fresh_variable(scope, "value", value.sort, value.span)
    body = use(x)
    return n.LetIn(x.name, value, body, body.sort, span=body.span)


def widen_to_sort(scope: Scope, e: n.Expr, sort: ir.Sort) -> n.Expr:
    """Give an expression exactly this supersort, as the first value of a local needs it."""
    if e.sort == sort:
        return e
    x = fresh_variable(scope, "value", sort, e.span)
    return n.LetIn(x.name, e, x, sort, span=e.span)


def wrap_in_option(e: n.Expr) -> n.Expr:
    """Wrap a value in an option. Options do not nest, so an optional value goes into a pair."""
    inner = (
        make_tuple(e, make_bool_literal(True, e.span)) if isinstance(e.sort, ir.OptionSort) else e
    )
    return n.Some(inner, ir.OptionSort(inner.sort), span=e.span)


def unwrap_from_option(e: n.Expr, sort: ir.Sort) -> n.Expr:
    """Undo :func:`wrap_in_option` for a value of this sort; None is a run-time error."""
    assert isinstance(e.sort, ir.OptionSort)
    inner = n.Unwrap(e, e.sort.of, passed_on=True, span=e.span)
    return n.TupleItem(inner, 0, sort, span=e.span) if isinstance(sort, ir.OptionSort) else inner


def make_left_fold(
    scope: Scope, first: n.Expr, rounds: n.Generator, step: Callable[[n.Expr], n.Expr]
) -> n.Expr:
    """Build a loop whose value starts as ``first`` and is replaced by ``step`` in each round."""
    at, start = first.span, make_tuple(first)
    carried = fresh_variable(scope, "before", start.sort, at)
    before = n.TupleItem(carried, 0, first.sort, span=at)
    after = step(before)
    if rounds.where is not None:
        after = n.If(rounds.where, after, before, first.sort, span=at)
    generators = (
        make_generator(carried, n.Seq((start,), ir.SeqSort(start.sort), span=at)),
        n.Generator(rounds.name, rounds.sort, rounds.domain, None, span=rounds.span),
    )
    loop = n.Fold(
        n.FoldOp.LOOP, n.Tuple((after,), start.sort, span=at), generators, start.sort, span=at
    )
    return n.TupleItem(loop, 0, first.sort, span=at)


def make_assertion(scope: Scope, test: n.Expr, span: Span) -> n.Let:
    """Build a statement that is a run-time error unless the test is true."""
    index = n.If(test, make_int_literal(0, span), make_int_literal(1, span), ir.INT, span=span)
    only = n.Seq((make_bool_literal(True, span),), ir.SeqSort(ir.BOOL), span=span)
    return n.Let(
        scope.names.fresh("asserted"), n.SeqItem(only, index, ir.BOOL, span=span), span=span
    )


def make_reversed_sequence(items: n.Expr, scope: Scope) -> n.Expr:
    """Build a sequence in reverse order."""
    assert isinstance(items.sort, ir.SeqSort)
    at, length = items.span, n.Size(items, span=items.span)
    i = fresh_variable(scope, "i", ir.INT, at)
    x = n.SeqItem(
        items,
        n.Sub(n.Sub(length, make_int_literal(1, at), span=at), i, span=at),
        items.sort.of,
        span=at,
    )
    indices = n.Range(make_int_literal(0, at), length, ir.SeqSort(ir.INT), span=at)
    return n.Fold(n.FoldOp.SEQ, x, (make_generator(i, indices),), items.sort, span=at)
