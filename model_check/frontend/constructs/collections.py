"""Translate tuple and set literals, subscripts, slices and comprehensions."""

from __future__ import annotations

import ast
from collections.abc import Iterator

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import Span
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir.sorts import NEVER
from ..coercion import (
    COLLECTIONS,
    element_sort_of,
    has_unknown_element_sort,
    join_sorts,
    show_sort,
    try_coerce,
    unwrap_optional,
)
from ..context import MethodContext, is_sort_or_enum
from ..dispatch import (
    builtin_name,
    expression,
    translate_condition,
    translate_expression,
    translate_immutable_value,
)
from ..narrowing import narrow_if_true
from ..scope import LocalBinding, Scope
from .names import all_elements
from .networks import deliverable_messages, resolve_network_field

__all__ = [
    "bind_loop_target",
    "fold_elements",
    "require_element_sort",
    "translate_comprehension",
    "translate_generators",
    "translate_iterable",
    "translate_map_key",
    "translate_set_elements",
]


# ---------------------------------------------------------------------------------- literals
@expression(ast.Tuple)
def translate_tuple_literal(
    m: MethodContext, node: ast.Tuple, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    span = m.span(node)
    if isinstance(expect, ir.TupleSort) and len(expect.items) == len(node.elts):
        pairs = zip(node.elts, expect.items, strict=True)
        return n.Tuple(
            tuple(translate_expression(m, x, scope, s) for x, s in pairs), expect, span=span
        )
    inner = expect.of if isinstance(expect, ir.SeqSort) else None
    if any(isinstance(x, ast.Starred) for x in node.elts):
        return _translate_starred_tuple(m, node, scope, inner)
    items = tuple(translate_immutable_value(m, x, scope, inner) for x in node.elts)
    if inner is None and len(items) > 1:
        return n.Tuple(items, ir.TupleSort(tuple(e.sort for e in items)), span=span)
    return n.Seq(items, ir.SeqSort(inner or (items[0].sort if items else NEVER)), span=span)


def _translate_starred_tuple(
    m: MethodContext, node: ast.Tuple, scope: Scope, inner: ir.Sort | None
) -> n.Expr:
    """Translate a tuple literal with starred items, such as ``(*log, entry)``."""
    result: n.Expr | None = None
    for x in node.elts:
        if isinstance(x, ast.Starred):
            part = translate_expression(m, x.value, scope)
            if not isinstance(part.sort, ir.SeqSort):
                raise m.make_error(Diagnostic.TUPLE_FROM_SET, x, type=part.sort)
        else:
            item = translate_immutable_value(m, x, scope, inner)
            part = n.Seq((item,), ir.SeqSort(item.sort), span=m.span(x))
        if result is not None:
            sort = join_sorts(result.sort, part.sort)
            if sort is None:
                raise m.make_error(Diagnostic.EXPECTED, x, expected=result.sort, found=part.sort)
            result, part = m.coerce(result, sort, x), m.coerce(part, sort, x)
            part = n.Concat(result, part, sort, span=m.span(node))
        result = part
    assert result is not None
    return result


@expression(ast.Set)
def translate_set_literal(
    m: MethodContext, node: ast.Set, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    return translate_set_elements(m, node, node.elts, scope, expect)


def translate_set_elements(
    m: MethodContext,
    node: ast.AST,
    elts: list[ast.expr],
    scope: Scope,
    expect: ir.Sort | None = None,
) -> n.SetOf:
    """Translate one or more expressions to the set of their values."""
    inner = expect.of if isinstance(expect, ir.SetSort) else None
    items = [translate_immutable_value(m, x, scope, inner) for x in elts]
    sort = items[0].sort
    for x, e in zip(elts, items, strict=True):
        common = join_sorts(sort, e.sort)
        if common is None:
            raise m.make_error(Diagnostic.EXPECTED, x, expected=sort, found=e.sort)
        sort = common
    parts = tuple(m.coerce(e, sort, x) for e, x in zip(items, elts, strict=True))
    return n.SetOf(parts, ir.SetSort(sort), span=m.span(node))


# ---------------------------------------------------------------------------- entries, slices
@expression(ast.Subscript)
def translate_subscript(
    m: MethodContext, node: ast.Subscript, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    span = m.span(node)
    of = unwrap_optional(translate_expression(m, node.value, scope))
    match of.sort, node.slice:
        case ir.SeqSort(), ast.Slice(lower=lower, upper=upper, step=step):
            if step is not None:
                raise m.make_error(Diagnostic.SLICE, node)
            return n.Slice(
                of,
                _translate_slice_bound(m, lower, scope),
                _translate_slice_bound(m, upper, scope),
                of.sort,
                span=span,
            )
        case sort, ast.Slice():
            raise m.make_error(Diagnostic.NOT_INDEXABLE, node, type=sort)
        case ((ir.MapSort() as sort), key):
            return n.Get(of, translate_map_key(m, key, sort, scope), sort.value, span=span)
        case ir.SeqSort(of=sort), index if sort != NEVER:
            return n.At(
                of,
                _refuse_negative_index(m, translate_expression(m, index, scope, ir.INT), index),
                sort,
                span=span,
            )
        case ir.TupleSort(items=items), ast.Constant(value=int(i)) if (
            0 <= i < len(items) and type(i) is int
        ):
            return n.Item(of, i, items[i], span=span)
        case ir.TupleSort(items=items), part:
            text, last = ast.unparse(part), len(items) - 1
            raise m.make_error(Diagnostic.TUPLE_INDEX, part, type=of.sort, index=text, last=last)
        case _:
            raise m.make_error(Diagnostic.NOT_INDEXABLE, node, type=m.show_type(of))


def translate_map_key(m: MethodContext, node: ast.expr, sort: ir.MapSort, scope: Scope) -> n.Expr:
    """Translate the key of a map lookup."""
    key = translate_expression(m, node, scope)
    result = try_coerce(key, sort.key)
    if result is None:
        raise m.key_type_error(node, sort.key, show_sort(key.sort))
    return result


def _translate_slice_bound(m: MethodContext, node: ast.expr | None, scope: Scope) -> n.Expr | None:
    if node is None:
        return None
    e = translate_expression(m, node, scope)
    if isinstance(e.sort, ir.OptionSort):  # Python would take None as no bound at all
        raise m.make_error(Diagnostic.EXPECTED, node, expected=ir.INT, found=e.sort)
    return _refuse_negative_index(m, m.coerce(e, ir.INT, node), node)


def _refuse_negative_index(m: MethodContext, e: n.Expr, node: ast.AST) -> n.Expr:
    if isinstance(e, n.Literal) and isinstance(e.value, int) and e.value < 0:
        raise m.make_error(Diagnostic.NEGATIVE_INDEX, node)
    return e


# ----------------------------------------------------------------------------- comprehensions
def translate_iterable(m: MethodContext, node: ast.expr, scope: Scope) -> n.Expr:
    """Translate the iterable of a generator, a ``for`` loop or an ``in`` test to a collection."""
    span = m.span(node)
    match node:
        case ast.Call(func=func, args=[_] | [_, _], keywords=[]) if _is_range(m, func, scope):
            bounds = [translate_expression(m, a, scope, ir.INT) for a in node.args]
            low = bounds[0] if len(bounds) == 2 else n.Literal(0, ir.INT, span=span)
            return n.Range(low, bounds[-1], ir.SeqSort(ir.INT), span=span)
        case ast.Tuple(elts=[_, _, *_]) if not any(isinstance(x, ast.Starred) for x in node.elts):
            items = translate_set_elements(m, node, node.elts, scope)
            return n.Seq(items.items, ir.SeqSort(element_sort_of(items)), span=span)
        case _:
            pass
    network = resolve_network_field(m, node, scope)
    if network is not None:
        return deliverable_messages(m, network[0], node, after=network[1])
    cls = m.resolve_class(node, scope)
    if is_sort_or_enum(cls):
        return all_elements(m, cls, span)
    e = unwrap_optional(translate_expression(m, node, scope))
    if isinstance(e.sort, ir.SubsetSort):
        return n.Members(e, ir.SetSort(e.sort.of), span=span)
    if isinstance(e.sort, COLLECTIONS):
        return e
    raise m.make_error(Diagnostic.NOT_ITERABLE, node, type=m.show_type(e))


def _is_range(m: MethodContext, func: ast.expr, scope: Scope) -> bool:
    return builtin_name(m.resolve_object(func, scope)) == "range"


def require_element_sort(m: MethodContext, collection: n.Expr, node: ast.AST) -> ir.Sort:
    """Return the element sort of a domain. **Errors** BP312 for an empty literal."""
    sort = element_sort_of(collection)
    if has_unknown_element_sort(sort):
        raise m.make_error(Diagnostic.NOT_ITERABLE, node, type=collection.sort)
    return sort


def fold_elements(op: n.Op, collection: n.Expr, sort: ir.Sort, scope: Scope, span: Span) -> n.Fold:
    """Build the comprehension ``op(x for x in collection)``."""
    name, element = scope.names.fresh("x"), element_sort_of(collection)
    generator = n.Generator(name, element, collection, None, span=span)
    return n.Fold(op, n.Var(name, element, span=span), (generator,), sort, span=span)


@expression(ast.SetComp)
def translate_set_comprehension(
    m: MethodContext, node: ast.SetComp, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    inner = expect.of if isinstance(expect, ir.SetSort) else None
    return translate_comprehension(m, n.Op.SET, node, scope, node, inner)


def translate_comprehension(
    m: MethodContext,
    op: n.Op,
    comprehension: ast.GeneratorExp | ast.SetComp,
    scope: Scope,
    node: ast.AST,
    inner: ir.Sort | None = None,
) -> n.Fold:
    """Translate a comprehension that ``op`` reduces. ``inner`` is the expected element sort."""
    result, scope = translate_generators(m, comprehension.generators, scope)
    span, body = m.span(node), comprehension.elt
    if op in (n.Op.ALL, n.Op.ANY):
        return n.Fold(op, translate_condition(m, body, scope), result, ir.BOOL, span=span)
    if op is n.Op.SUM:
        e = translate_expression(m, body, scope)
        if e.sort == ir.BOOL:
            one, zero = n.Literal(1, ir.INT, span=span), n.Literal(0, ir.INT, span=span)
            e = n.If(e, one, zero, ir.INT, span=span)
        if e.sort != ir.INT:
            raise m.make_error(Diagnostic.SUM_OF, body, type=e.sort)
        return n.Fold(op, e, result, ir.INT, span=span)
    e = translate_immutable_value(m, body, scope, inner)
    sort = e.sort
    if op is n.Op.SET:
        sort = ir.SetSort(inner or e.sort)
    elif op is n.Op.SEQ:
        sort = ir.SeqSort(e.sort)
    return n.Fold(op, e, result, sort, span=span)


def translate_generators(
    m: MethodContext, written: list[ast.comprehension], scope: Scope
) -> tuple[tuple[n.Generator, ...], Scope]:
    """Translate the generators of a comprehension, and return them with the scope of its body."""
    result = []
    for i, g in enumerate(written):
        if g.is_async:
            raise m.make_error(Diagnostic.COMPREHENSION_TARGET, g.target)
        domain = translate_iterable(m, g.iter, scope)
        if i == 0:  # from here on the comprehension's variables shadow outer names, even if unbound
            scope = _comprehension_scope(
                scope, [x for h in written for x in _target_names(h.target)]
            )
        element = require_element_sort(m, domain, g.iter)
        name, scope = bind_loop_target(m, g.target, element, scope, Diagnostic.COMPREHENSION_TARGET)
        where = []
        for test in g.ifs:
            where.append(translate_condition(m, test, scope))
            scope = scope.with_narrowed(narrow_if_true(m, test, scope))
        condition = where[0] if len(where) == 1 else None
        if len(where) > 1:
            condition = n.And(tuple(where), span=m.span(g.ifs[0]))
        result.append(n.Generator(name, element, domain, condition, span=m.span(g.target)))
    return tuple(result), scope


def _comprehension_scope(outer: Scope, names: list[str]) -> Scope:
    """Return a comprehension's scope, in which its still unbound variables shadow globals."""
    scope = outer.fork()
    scope.comprehension = True
    for name in names:
        scope.rebind(name, LocalBinding(n.Literal(False, ir.BOOL)))
    scope.maybe_unassigned.update(names)
    return scope


def bind_loop_target(
    m: MethodContext, node: ast.expr, sort: ir.Sort, scope: Scope, diagnostic: Diagnostic
) -> tuple[str, Scope]:
    """Bind a loop variable, or the names into which a tuple is unpacked."""
    if isinstance(node, ast.Name):
        name = scope.names.fresh(node.id)
        return name, scope.bind(node.id, n.Var(name, sort, span=m.span(node)))
    names = [x for x in getattr(node, "elts", ()) if isinstance(x, ast.Name)]
    if not isinstance(sort, ir.TupleSort) or not isinstance(node, ast.Tuple):
        raise m.make_error(diagnostic, node)
    if not len(names) == len(node.elts) == len(sort.items):
        raise m.make_error(diagnostic, node)
    name = scope.names.fresh("_".join(x.id for x in names))
    whole = n.Var(name, sort, span=m.span(node))
    for i, x in enumerate(names):
        scope = scope.bind(x.id, n.Item(whole, i, sort.items[i], span=m.span(x)))
    return name, scope


def _target_names(target: ast.expr) -> Iterator[str]:
    """Yield the names that a target binds."""
    return (x.id for x in ast.walk(target) if isinstance(x, ast.Name))
