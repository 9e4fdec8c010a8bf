"""Translate calls of the Python built-in functions that the language supports."""

from __future__ import annotations

import ast
from dataclasses import replace

from ....spec.lang.diagnostics import Diagnostic
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir.sorts import NEVER, is_ordered
from ..analysis.narrowing import split_by_classes, split_isinstance_by_class
from ..builders import bool_to_int, make_int_literal
from ..coercion import (
    element_sort_of,
    join_sorts,
    strip_narrowing,
    unwrap_optional,
    unwrap_with_none_check,
)
from ..context import MethodContext, Missing, is_sort_or_enum
from ..dispatch import (
    builtin_name,
    register_builtin,
    sort_supports_len,
    translate_condition,
    translate_expression,
)
from ..python_sorts import (
    DictSort,
    ListSort,
    MutableSetSort,
    is_mutable,
    reinterpret_as_sort,
)
from ..scope import Scope
from ..strict_evaluation import force_evaluation
from .collections import (
    make_fold_over_elements,
    translate_comprehension,
    translate_iterable,
    translate_set_elements,
)
from .names import make_set_of_whole_sort
from .ordering import list_comparable_parts, translate_min_max_by_key
from .pair_quantifiers import translate_pair_quantifier
from .record_operators import translate_own_operator

__all__ = ["translate_as_set"]

FOLDS = {
    "all": n.FoldOp.ALL,
    "any": n.FoldOp.ANY,
    "sum": n.FoldOp.SUM,
    "min": n.FoldOp.MIN,
    "max": n.FoldOp.MAX,
}


def _called_builtin_name(m: MethodContext, node: ast.Call, scope: Scope) -> str:
    name = builtin_name(m.resolve_object(node.func, scope))
    assert name is not None
    return name


@register_builtin("all", "any", "sum")
def translate_all_any_sum(
    m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    name = _called_builtin_name(m, node, scope)
    (argument,) = m.expect_arguments(node, 1, name)
    if isinstance(argument, ast.Compare | ast.BoolOp | ast.UnaryOp):
        raise m.make_error(Diagnostic.NO_COMPREHENSION, argument, name=name)
    if not isinstance(argument, ast.GeneratorExp):
        x, target = (
            ast.copy_location(ast.Name("x", c), argument) for c in (ast.Load(), ast.Store())
        )
        each = ast.GeneratorExp(x, [ast.comprehension(target, argument, [], 0)])
        argument = ast.copy_location(each, argument)
    if name != "sum" and (pairs := translate_pair_quantifier(m, FOLDS[name], argument, scope)):
        return pairs
    return translate_comprehension(m, FOLDS[name], argument, scope, node)


def _is_compared_by_parts(m: MethodContext, e: n.Expr) -> bool:
    is_member = isinstance(e.sort, ir.EnumSort) and list_comparable_parts(m, e) is not None
    return is_member or isinstance(e.sort, ir.TupleSort | ir.RecordSort)


@register_builtin("min", "max")
def translate_min_max(
    m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    name, span = _called_builtin_name(m, node, scope), m.span(node)
    if any(keyword.arg == "key" for keyword in node.keywords):
        return translate_min_max_by_key(m, name, node, scope)
    for keyword in node.keywords:
        if keyword.arg != "default":
            raise m.make_error(Diagnostic.MIN_MAX, keyword.value, name=name)
    match node.args:
        case [ast.GeneratorExp() as argument]:
            e = translate_comprehension(m, FOLDS[name], argument, scope, node)
        case [argument]:
            collection = translate_iterable(m, argument, scope)
            e = make_fold_over_elements(
                FOLDS[name], collection, element_sort_of(collection), scope, span
            )
        case [_, _, *_] if not node.keywords:
            parts = [unwrap_with_none_check(translate_expression(m, a, scope)) for a in node.args]
            result = parts[0]
            if _is_compared_by_parts(m, result):
                return translate_min_max_by_key(m, name, node, scope)
            if any(p.sort != result.sort for p in parts) or not is_ordered(result.sort):
                raise m.make_error(Diagnostic.MIN_MAX, node, name=name)
            for part in parts[1:]:
                result = (n.Min if name == "min" else n.Max)(result, part, result.sort, span=span)
            return result
        case _:
            raise m.make_error(Diagnostic.MIN_MAX, node, name=name)
    body = unwrap_optional(e.body, passed_on=True)
    if _is_compared_by_parts(m, body):
        return translate_min_max_by_key(m, name, node, scope)
    if not is_ordered(body.sort):
        raise m.make_error(Diagnostic.MIN_MAX, node, name=name)
    if not node.keywords:
        return n.Fold(e.op, body, e.generators, body.sort, span=span)
    default = node.keywords[0].value
    fallback = translate_expression(m, default, scope)
    sort = join_sorts(body.sort, fallback.sort)
    if sort is None:
        raise m.make_error(Diagnostic.EXPECTED, default, expected=body.sort, found=fallback.sort)
    body, fallback = m.coerce(body, sort, node), m.coerce(fallback, sort, default)
    return n.Fold(e.op, body, e.generators, sort, fallback, span=span)


@register_builtin("len")
def translate_len(m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None) -> n.Expr:
    (argument,) = m.expect_arguments(node, 1, "len")
    cls = m.resolve_class(argument, scope)
    if is_sort_or_enum(cls):
        return n.Size(make_set_of_whole_sort(m, cls, m.span(argument)), span=m.span(node))
    match argument:
        case ast.Name() if type(numbers := m.resolve_object(argument, scope)) is range:
            return make_int_literal(len(numbers), m.span(node))
        case ast.Call(ast.Attribute(of, "keys" | "values" | "items"), [], []) if (
            not m.is_self(of, scope)
            and not m.is_next_state_parameter(of, scope)
            and m.resolve_object(argument.func, scope) is Missing
            and isinstance((entries := translate_expression(m, of, scope)).sort, DictSort)
            and sort_supports_len(entries.sort)
        ):
            argument = of
        case _:
            pass
    e = unwrap_with_none_check(translate_expression(m, argument, scope))
    if own := translate_own_operator(m, "__len__", argument, [], scope):
        return own
    if isinstance(e.sort, ir.SubsetSort):
        e = n.SubsetMembers(e, ir.SetSort(e.sort.of), span=e.span)
    if isinstance(sort := e.sort, ir.TupleSort):
        e = replace(e, passed_on=True) if isinstance(e, n.Unwrap) else e
        return force_evaluation(e, make_int_literal(len(sort.items), m.span(node)))
    if not sort_supports_len(e.sort):
        raise m.make_error(Diagnostic.LEN_OF, node, type=m.show_type(e))
    return n.Size(e, span=m.span(node))


@register_builtin("bool", "int")
def translate_type_conversion(
    m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    name, at = _called_builtin_name(m, node, scope), m.span(node)
    (argument,) = m.expect_arguments(node, 1, name)
    if name == "bool":
        return n.Not(n.Not(translate_condition(m, argument, scope), span=at), span=at)
    e = translate_expression(m, argument, scope)
    if e.sort == ir.BOOL:
        return bool_to_int(e)
    return m.coerce(e, ir.INT, argument)


@register_builtin("range")
def refuse_range_as_value(
    m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    advice = "write `for i in range(n)`, `for i in range(m, n)` or `i in range(m, n)`"
    raise m.unsupported_error(node, "a range here", advice)


@register_builtin("isinstance")
def translate_isinstance(
    m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    if split := split_isinstance_by_class(m, node, scope):
        _check_class_alternatives(m, node, node.args[1], scope)
        return translate_expression(m, split, scope)
    span = m.span(node)
    value, cls = m.expect_arguments(node, 2, "isinstance")
    e = translate_expression(m, value, scope)
    example = f"isinstance({ast.unparse(value)}, Promise)"
    if m.resolve_class(cls, scope) is object:
        return force_evaluation(e, n.Literal(True, ir.BOOL, span=span))
    inner = unwrap_optional(e)
    test: n.Expr
    if sides := split_by_classes(m, e.sort, cls, scope):
        tests = [n.IsRecord(inner, x, span=span) for x in sides[0] if isinstance(x, ir.RecordSort)]
        test = force_evaluation(inner, n.Literal(bool(sides[0]), ir.BOOL, span=span))
        if all(sides):
            test = n.Or(tuple(tests), span=span) if tests[1:] else tests[0]
    elif (
        record := m.resolve_record(cls, scope, name="isinstance()", example=example)
    ) in ir.record_alternatives(inner.sort):
        test = n.IsRecord(inner, record, span=span)
    elif record in ir.record_alternatives(strip_narrowing(inner).sort):
        test = n.Literal(False, ir.BOOL, span=span)  # excluded by an earlier test
    else:
        raise m.make_error(Diagnostic.MATCH_SUBJECT, node, type=inner.sort, cls=record.name)
    if inner is e:
        return test
    return n.And((n.Not(n.IsNone(e, span=span), span=span), test), span=span)


def _check_class_alternatives(
    m: MethodContext, call: ast.Call, node: ast.expr, scope: Scope, *, in_union: bool = False
) -> None:
    """Check that each alternative in ``isinstance`` is a class. Python evaluates them all, also
    those whose test is skipped because an earlier one always succeeds."""
    match node:
        case ast.Tuple(parts) if not in_union:
            for part in parts:
                _check_class_alternatives(m, call, part, scope)
        case ast.BinOp(left, ast.BitOr(), right):
            for part in (left, right):
                _check_class_alternatives(m, call, part, scope, in_union=True)
        case _ if m.resolve_class(node, scope) is None:
            m.check_global_name_defined(node, scope)
            example = f"isinstance({ast.unparse(call.args[0])}, Promise)"
            raise m.make_error(Diagnostic.ISINSTANCE, node, name="isinstance()", example=example)
        case _:
            pass


@register_builtin("frozenset")
def translate_frozenset(
    m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    if not node.args and not node.keywords:
        if isinstance(expect, ir.BagSort) and node in m.whole_values:  # stored like an empty bag
            return n.SetOf((), expect, span=m.span(node))
        sort = expect if isinstance(expect, ir.SetSort) else ir.SetSort(NEVER)
        if is_mutable(sort):
            error = m.make_error(Diagnostic.EXPECTED, node, expected=sort, found="a frozenset")
            advice = f"write `{'set' if isinstance(sort, MutableSetSort) else 'Set'}()`"
            m.declared.frozen_as_mutable[m.span(node)] = error.advised(advice)
        return n.SetOf((), sort, span=m.span(node))
    (argument,) = m.expect_arguments(node, 1, "frozenset")
    return translate_as_set(m, argument, scope, expect)


def translate_as_set(
    m: MethodContext, node: ast.expr, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    """Translate an iterable to the set of its elements, as ``frozenset(node)`` does."""
    if isinstance(node, ast.GeneratorExp):
        inner = expect.of if isinstance(expect, ir.SetSort) else None
        return translate_comprehension(m, n.FoldOp.SET, node, scope, node, inner)
    if isinstance(node, ast.Tuple | ast.List) and node.elts:
        result = translate_set_elements(m, node, node.elts, scope, expect)
        m.require_hashable(element_sort_of(result), node)
        return result
    e = translate_iterable(m, node, scope)
    m.require_hashable(element_sort_of(e), node)
    if isinstance(e, n.WholeSort | n.SubsetMembers):
        return replace(e, as_set=True)
    if isinstance(e.sort, ir.SetSort) and m.mutable_field_kind(e) is None:
        return e if type(e.sort) is ir.SetSort else reinterpret_as_sort(e, ir.SetSort(e.sort.of))
    return make_fold_over_elements(n.FoldOp.SET, e, ir.SetSort(element_sort_of(e)), scope, e.span)


@register_builtin("tuple")
def translate_tuple_call(
    m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    """Translate ``tuple(... for x in ...)``, which needs ordered domains."""
    (argument,) = m.expect_arguments(node, 1, "tuple")
    if isinstance(argument, ast.GeneratorExp):
        result = translate_comprehension(m, n.FoldOp.SEQ, argument, scope, node)
        places = [g.iter for g in argument.generators]
        domains = [(g.domain, at) for g, at in zip(result.generators, places, strict=True)]
        e: n.Expr = result
    else:
        e = translate_iterable(m, argument, scope)
        domains = [(e, argument)]
    for domain, at in domains:
        if not m.is_ordered(domain):
            raise m.make_error(Diagnostic.TUPLE_FROM_SET, at, type=m.format_domain_type(domain))
    if isinstance(e.sort, ListSort):
        return n.Slice(e, None, None, ir.SeqSort(e.sort.of), span=e.span)
    if isinstance(e.sort, ir.SeqSort):
        return e
    return make_fold_over_elements(n.FoldOp.SEQ, e, ir.SeqSort(element_sort_of(e)), scope, e.span)
