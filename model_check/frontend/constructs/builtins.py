"""Translate calls of the Python built-in functions that the language supports."""

from __future__ import annotations

import ast

from ....spec.lang.diagnostics import Diagnostic
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir.sorts import NEVER, ordered
from ..coercion import COLLECTIONS, element_of, in_order, join, present, widened
from ..method import Method, is_universe
from ..reading import builtin, builtin_name, expr
from ..scope import Scope
from .displays import domain_of, each, fold, set_of
from .names import universe

__all__ = ["as_set"]

FOLDS = {"all": n.Op.ALL, "any": n.Op.ANY, "sum": n.Op.SUM, "min": n.Op.MIN, "max": n.Op.MAX}


def _name_of(m: Method, node: ast.Call, scope: Scope) -> str:
    name = builtin_name(m.denotes(node.func, scope))
    assert name is not None
    return name


@builtin("all", "any", "sum")
def quantifier(m: Method, node: ast.Call, scope: Scope, expect: ir.Sort | None) -> n.Expr:
    name = _name_of(m, node, scope)
    (argument,) = m.arguments(node, 1, name)
    if not isinstance(argument, ast.GeneratorExp):
        raise m.fail(Diagnostic.NO_COMPREHENSION, argument, name=name)
    return fold(m, FOLDS[name], argument, scope, node)


@builtin("min", "max")
def extremum(m: Method, node: ast.Call, scope: Scope, expect: ir.Sort | None) -> n.Expr:
    name, span = _name_of(m, node, scope), m.span(node)
    for keyword in node.keywords:
        if keyword.arg != "default":
            raise m.fail(Diagnostic.MIN_MAX, keyword.value, name=name)
    match node.args:
        case [ast.GeneratorExp() as argument]:
            e = fold(m, FOLDS[name], argument, scope, node)
        case [argument]:
            collection = domain_of(m, argument, scope)
            e = each(FOLDS[name], collection, element_of(collection), scope, span)
        case [_, _, *_] if not node.keywords:
            parts = [present(expr(m, a, scope)) for a in node.args]
            made = parts[0]
            if any(p.sort != made.sort for p in parts) or not ordered(made.sort):
                raise m.fail(Diagnostic.MIN_MAX, node, name=name)
            for part in parts[1:]:
                made = (n.Min if name == "min" else n.Max)(made, part, made.sort, span=span)
            return made
        case _:
            raise m.fail(Diagnostic.MIN_MAX, node, name=name)
    body = present(e.body, passed_on=True)
    if not ordered(body.sort):
        raise m.fail(Diagnostic.MIN_MAX, node, name=name)
    if not node.keywords:
        return n.Fold(e.op, body, e.generators, body.sort, span=span)
    default = node.keywords[0].value
    fallback = expr(m, default, scope)
    sort = join(body.sort, fallback.sort)
    if sort is None:
        raise m.fail(Diagnostic.EXPECTED, default, expected=body.sort, found=fallback.sort)
    body, fallback = m.coerce(body, sort, node), m.coerce(fallback, sort, default)
    return n.Fold(e.op, body, e.generators, sort, fallback, span=span)


@builtin("len")
def length(m: Method, node: ast.Call, scope: Scope, expect: ir.Sort | None) -> n.Expr:
    (argument,) = m.arguments(node, 1, "len")
    cls = m.class_of(argument, scope)
    if is_universe(cls):
        return n.Size(universe(m, cls, m.span(argument)), span=m.span(node))
    if isinstance(argument, ast.ListComp):
        counted = ast.GeneratorExp(ast.Constant(1), argument.generators)
        error = m.fail(Diagnostic.LIST_DISPLAY, argument)
        raise error.advised(f"write `sum{ast.unparse(counted)}`")
    e = present(expr(m, argument, scope))
    if isinstance(e.sort, ir.SubsetSort):
        e = n.Members(e, ir.SetSort(e.sort.of), span=e.span)
    if not isinstance(e.sort, COLLECTIONS):
        raise m.fail(Diagnostic.LEN_OF, node, type=m.shown(e))
    return n.Size(e, span=m.span(node))


@builtin("range")
def range_(m: Method, node: ast.Call, scope: Scope, expect: ir.Sort | None) -> n.Expr:
    advice = "write `for i in range(n)`, `for i in range(m, n)` or `i in range(m, n)`"
    raise m.outside(node, "a range here", advice)


@builtin("isinstance")
def is_instance(m: Method, node: ast.Call, scope: Scope, expect: ir.Sort | None) -> n.Expr:
    span = m.span(node)
    value, cls = m.arguments(node, 2, "isinstance")
    e = expr(m, value, scope)
    example = f"isinstance({ast.unparse(value)}, Promise)"
    record = m.record_of(cls, scope, name="isinstance()", example=example)
    inner = present(e)
    test: n.Expr
    if record in ir.records_of(inner.sort):
        test = n.IsRecord(inner, record, span=span)
    elif record in ir.records_of(widened(inner).sort):
        test = n.Literal(False, ir.BOOL, span=span)  # excluded by an earlier test
    else:
        raise m.fail(Diagnostic.MATCH_SUBJECT, node, type=inner.sort, cls=record.name)
    if inner is e:
        return test
    return n.And((n.Not(n.IsNone(e, span=span), span=span), test), span=span)


@builtin("frozenset")
def frozenset_(m: Method, node: ast.Call, scope: Scope, expect: ir.Sort | None) -> n.Expr:
    if not node.args and not node.keywords:
        sort = expect if isinstance(expect, ir.SetSort) else ir.SetSort(NEVER)
        return n.SetOf((), sort, span=m.span(node))
    (argument,) = m.arguments(node, 1, "frozenset")
    return as_set(m, argument, scope, expect)


def as_set(m: Method, node: ast.expr, scope: Scope, expect: ir.Sort | None) -> n.Expr:
    """Translate an iterable to the set of its elements, as ``frozenset(node)`` does."""
    if isinstance(node, ast.GeneratorExp):
        inner = expect.of if isinstance(expect, ir.SetSort) else None
        return fold(m, n.Op.SET, node, scope, node, inner)
    if isinstance(node, ast.Tuple | ast.List) and node.elts:
        return set_of(m, node, node.elts, scope, expect)
    e = domain_of(m, node, scope)
    if isinstance(e.sort, ir.SetSort) and m.changing(e) is None:
        return e
    return each(n.Op.SET, e, ir.SetSort(element_of(e)), scope, e.span)


@builtin("tuple")
def sequence(m: Method, node: ast.Call, scope: Scope, expect: ir.Sort | None) -> n.Expr:
    """Translate ``tuple(... for x in ...)``, which needs ordered domains."""
    (argument,) = m.arguments(node, 1, "tuple")
    if isinstance(argument, ast.GeneratorExp):
        made = fold(m, n.Op.SEQ, argument, scope, node)
        places = [g.iter for g in argument.generators]
        domains = [(g.domain, at) for g, at in zip(made.generators, places, strict=True)]
        e: n.Expr = made
    else:
        e = domain_of(m, argument, scope)
        domains = [(e, argument)]
    for domain, at in domains:
        if not in_order(domain):
            shown = str(domain.of) if isinstance(domain, n.All) else m.shown(domain)
            raise m.fail(Diagnostic.TUPLE_FROM_SET, at, type=shown)
    if isinstance(e.sort, ir.SeqSort):
        return e
    return each(n.Op.SEQ, e, ir.SeqSort(element_of(e)), scope, e.span)
