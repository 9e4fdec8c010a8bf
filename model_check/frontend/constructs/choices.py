"""Translate ``the``, ``subsets``, ``sequences``, ``functions`` and ``replace``.

The IR has no nodes for them. Each of the first four becomes a generated helper with one loop, whose
result does not depend on the iteration order.
"""

from __future__ import annotations

import ast
import dataclasses
from collections.abc import Callable

from ....spec.lang import choices
from ....spec.lang.diagnostics import Diagnostic
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir import walk
from ..coercion import present
from ..method import Method
from ..reading import expr
from ..scope import Scope
from .builtins import as_set
from .displays import some_element

__all__ = ["READERS"]


def _set(m: Method, node: ast.expr, scope: Scope) -> tuple[n.Expr, ir.Sort]:
    e = as_set(m, node, scope, None)
    return e, some_element(m, e, node)


def _each(name: n.Var, over: n.Expr) -> n.Generator:
    return n.Generator(name.name, name.sort, over, None)


def _looped(
    m: Method,
    node: ast.Call,
    given: dict[n.Var, n.Expr],
    first: n.Expr,
    loop: tuple[n.Generator, n.Expr],
    result: n.Expr,
) -> n.Expr:
    """Generate a helper with one loop, and return a call of it.

    The helper's accumulator, the IR local ``made``, starts as ``first``. ``loop`` gives the
    generator and the accumulator's next value in each iteration.
    """
    at, functions, (rounds, again) = m.span(node), m.declared.functions, loop

    def placed(e: n.Expr) -> n.Expr:
        if isinstance(e, n.Fold):
            inner = tuple(dataclasses.replace(g, span=at) for g in e.generators)
            e = dataclasses.replace(e, generators=inner)
        return dataclasses.replace(walk.map_children(placed, e), span=at)

    step = n.Let("made", placed(again), span=at)
    body = (
        n.Let("made", placed(first), span=at),
        n.Loop(rounds.name, rounds.sort, placed(rounds.domain), (step,), span=at),
        n.Return(placed(result), span=at),
    )
    parameters = tuple((x.name, x.sort) for x in given)
    same = (f.name for f in functions.values() if f.span == at and f.body == body)
    name = next(same, f"{ast.unparse(node.func)}.{len(functions)}")
    functions[name] = n.Function(name, parameters, body, result.sort, (), (), span=at)
    return n.Call(name, tuple(given.values()), result.sort, span=at)


def the(m: Method, node: ast.Call, scope: Scope) -> n.Expr:
    e, of = _set(m, m.arguments(node, 1, "the")[0], scope)
    values, x = n.Var("values", e.sort), n.Var("x", of)
    boxed = isinstance(of, ir.OptionSort)  # options do not nest
    item = n.Tuple((x, n.Literal(True, ir.BOOL)), ir.TupleSort((of, ir.BOOL))) if boxed else x
    sort = ir.OptionSort(item.sort)
    nothing, others = n.Literal(None, sort), n.Sub(n.Size(values), n.Literal(1, ir.INT))
    alone = n.Seq((n.Literal(True, ir.BOOL),), ir.SeqSort(ir.BOOL))  # any index but 0 is an error
    found = n.Unwrap(
        n.If(n.At(alone, others, ir.BOOL), n.Var("made", sort), nothing, sort), item.sort
    )
    loop = _each(x, values), n.Some(item, sort)
    return _looped(m, node, {values: e}, nothing, loop, n.Item(found, 0, of) if boxed else found)


def subsets(m: Method, node: ast.Call, scope: Scope) -> n.Expr:
    e, of = _set(m, m.arguments(node, 1, "subsets")[0], scope)
    values, x, part = n.Var("values", e.sort), n.Var("x", of), n.Var("part", e.sort)
    made = n.Var("made", ir.SetSort(e.sort))
    larger = n.Fold(n.Op.SET, n.With(part, x, e.sort), (_each(part, made),), made.sort)
    first = n.SetOf((n.SetOf((), e.sort),), made.sort)
    loop = _each(x, values), n.UnionOf(made, larger, made.sort)
    return _looped(m, node, {values: e}, first, loop, made)


def sequences(m: Method, node: ast.Call, scope: Scope) -> n.Expr:
    left, right = m.arguments(node, 2, "sequences")
    e, of = _set(m, left, scope)
    values, length, x = n.Var("values", e.sort), n.Var("length", ir.INT), n.Var("x", of)
    part = n.Var("part", ir.SeqSort(of))
    made = n.Var("made", ir.SetSort(part.sort))
    longer = n.Concat(part, n.Seq((x,), part.sort), part.sort)
    places = _each(n.Var("i", ir.INT), n.Range(n.Literal(0, ir.INT), length, ir.SeqSort(ir.INT)))
    loop = places, n.Fold(n.Op.SET, longer, (_each(part, made), _each(x, values)), made.sort)
    given = {values: e, length: expr(m, right, scope, ir.INT)}
    return _looped(m, node, given, n.SetOf((n.Seq((), part.sort),), made.sort), loop, made)


def functions(m: Method, node: ast.Call, scope: Scope) -> n.Expr:
    (a, key_sort), (b, of) = (_set(m, x, scope) for x in m.arguments(node, 2, "functions"))
    keys, values = n.Var("keys", a.sort), n.Var("values", b.sort)
    key, x = n.Var("key", key_sort), n.Var("x", of)
    pair = n.Tuple((key, x), ir.TupleSort((key_sort, of)))
    part = n.Var("part", ir.SetSort(pair.sort))
    made = n.Var("made", ir.SetSort(part.sort))
    choice = _each(part, made), _each(x, values)
    loop = _each(key, keys), n.Fold(n.Op.SET, n.With(part, pair, part.sort), choice, made.sort)
    first = n.SetOf((n.SetOf((), part.sort),), made.sort)
    return _looped(m, node, {keys: a, values: b}, first, loop, made)


def replace(m: Method, node: ast.Call, scope: Scope) -> n.Expr:
    """Translate ``dataclasses.replace(record, field=value)``."""
    old = present(expr(m, node.args[0], scope)) if len(node.args) == 1 else None
    if old is None or not isinstance(old.sort, ir.RecordSort):
        advice = "give it one record whose class is known, as in `replace(vote, ballot=b)`"
        raise m.outside(node, "this call of replace()", advice)
    sort, at = old.sort, m.span(node)
    name = n.Var(scope.names.fresh("old"), sort, span=at)
    parts: dict[str, n.Expr] = {f: n.Attr(name, f, of, span=at) for f, of in sort.fields}
    for given in node.keywords:
        if given.arg is None or given.arg not in parts:
            advice = f"its fields are: {', '.join(parts) or 'none'}"
            raise m.fail(
                Diagnostic.NO_FIELD, given, type=sort, name=given.arg or "**", advice=advice
            )
        parts[given.arg] = expr(m, given.value, scope, sort.field(given.arg))
    return n.Bind(name.name, old, n.Record(sort, tuple(parts.values()), span=at), sort, span=at)


READERS: tuple[tuple[object, Callable[[Method, ast.Call, Scope], n.Expr]], ...] = (
    (choices.the, the),
    (choices.subsets, subsets),
    (choices.sequences, sequences),
    (choices.functions, functions),
    (dataclasses.replace, replace),
)
"""Each supported function, with the translator of its calls."""
