"""Translate ``deque``, ``Counter``, ``deepcopy``, and set methods that stand for operators."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import SpecError
from ...ir import nodes as n
from ...ir import sorts as ir
from ..analysis.shared_mutation import DEEP_COPY
from ..builders import (
    fresh_variable,
    make_generator,
    make_int_literal,
    make_let_expression,
    make_tuple,
)
from ..coercion import has_unknown_element_sort, make_nonempty_test, strip_optional
from ..context import MethodContext
from ..diagnostics.special_methods import find_deepcopy_obstacle
from ..dispatch import translate_expression, translate_immutable_value
from ..python_sorts import CounterSort, DequeSort, DictSort, inner_sorts
from ..scope import Scope
from .builtins import translate_as_set
from .collections import translate_iteration_source, translate_to_generators_and_element
from .lists import translate_iterable_to_list, translate_ordered_iterable

__all__ = [
    "SET_METHODS",
    "translate_counter",
    "translate_deep_copy",
    "translate_deque",
    "translate_set_method",
]

SET_METHODS: dict[str, ast.operator | ast.cmpop] = {
    "union": ast.BitOr(), "intersection": ast.BitAnd(), "difference": ast.Sub(),
    "isdisjoint": ast.BitAnd(), "issubset": ast.LtE(), "issuperset": ast.GtE(),
}  # fmt: skip


def translate_deque(
    m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    """Translate ``deque()`` or ``deque(iterable)``."""
    wanted = expect and strip_optional(expect)
    of, at = wanted.of if isinstance(wanted, DequeSort) else None, m.span(node)
    if not node.args and not node.keywords:
        return n.Seq(
            (), m.declared.annotations.note_python_sort_used(DequeSort(of or ir.NEVER)), span=at
        )
    items = translate_ordered_iterable(m, m.expect_arguments(node, 1, "deque")[0], scope, of)
    assert isinstance(items.sort, ir.SeqSort)
    if has_unknown_element_sort(items.sort):
        raise m.make_error(Diagnostic.NOT_ITERABLE, node, type=items.sort)
    return n.Slice(items, None, None, DequeSort(items.sort.of), span=at)


def translate_counter(
    m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    """Translate ``Counter()`` or ``Counter(iterable)``."""
    at, use = m.span(node), m.declared.annotations.note_python_sort_used
    if not node.args and not node.keywords:
        sort = expect if isinstance(expect, CounterSort) else CounterSort(ir.NEVER, ir.INT)
        return n.SetOf((), use(sort), span=at)
    (argument,) = m.expect_arguments(node, 1, "Counter")
    is_display = isinstance(argument, ast.GeneratorExp | ast.ListComp)
    source = None if is_display else translate_iteration_source(m, argument, scope)
    if source and (source.keys_of or _may_be_none(m, argument, scope)):
        advice = "write `Counter(x for x in ...)`, or fill it in a loop"
        raise m.unsupported_error(argument, "a Counter of a mapping, or of None", advice)

    def count_each(items: n.Expr) -> n.Expr:
        found = translate_iteration_source(m, m.wrap_ir_in_ast_node(items, argument), scope)
        x, y = (fresh_variable(scope, name, found.sort, at) for name in "xy")
        key = found.element(x)
        same = make_generator(y, found.domain, n.Eq(found.element(y), key, span=at))
        pair = make_tuple(
            key, n.Fold(n.FoldOp.SUM, make_int_literal(1, at), (same,), ir.INT, span=at)
        )
        sort = use(CounterSort(m.require_hashable(key.sort, argument), ir.INT))
        return n.Fold(n.FoldOp.SET, pair, (make_generator(x, found.domain),), sort, span=at)

    return make_let_expression(
        scope, translate_iterable_to_list(m, argument, scope, None), count_each
    )


def _may_be_none(m: MethodContext, node: ast.expr, scope: Scope) -> bool:
    with suppress(SpecError):  # an iterable that is not a value
        return isinstance(translate_expression(m, node, scope).sort, ir.OptionSort)
    return False


def translate_deep_copy(m: MethodContext, node: ast.Call, scope: Scope) -> n.Expr:
    """Translate ``deepcopy(x)``: an equal value, with new objects for
    :mod:`..analysis.shared_mutation`."""
    e = translate_immutable_value(m, m.expect_arguments(node, 1, "deepcopy")[0], scope)
    if has_unknown_element_sort(e.sort):
        return e
    for cls in _classes_in(m, e.sort):
        if (name := find_deepcopy_obstacle(cls)) is not None:
            what = f"a deep copy of {cls.__name__}, which has its own `{name}`,"
            raise m.unsupported_error(node, what, f"remove `{name}` from the class")
    x = fresh_variable(scope, DEEP_COPY, e.sort, m.span(node))
    return n.LetIn(x.name, e, x, e.sort, span=x.span)


def _classes_in(m: MethodContext, sort: ir.Sort) -> Iterator[type[Any]]:
    """Yield the class of each record, member or element that a value of this sort can hold."""
    if (cls := m.declared.annotations.python_class_of_sort(sort)) is not None:
        yield cls
    parts = (sort.key, sort.value) if isinstance(sort, DictSort | ir.MapSort) else inner_sorts(sort)
    for part in parts:
        yield from _classes_in(m, part)


def translate_set_method(
    m: MethodContext, of: n.Expr, func: ast.Attribute, node: ast.Call, scope: Scope
) -> n.Expr:
    """Translate ``a.union(b)`` as ``a | frozenset(b)``, and so on."""
    is_several = node.args[1:] or any(isinstance(x, ast.Starred) for x in node.args)
    if is_several and func.attr in ("union", "difference") and not node.keywords:
        return _translate_with_several_sets(m, of, func, node, scope)
    (argument,), op = m.expect_arguments(node, 1, func.attr), SET_METHODS[func.attr]
    if isinstance(argument, ast.GeneratorExp) and func.attr not in ("union", "difference"):
        advice = "write a set, `{... for ...}`: Python may stop the generator early"
        raise m.unsupported_error(argument, f"a generator in {func.attr}()", advice)
    a, b = (
        m.wrap_ir_in_ast_node(of, func.value),
        m.wrap_ir_in_ast_node(translate_as_set(m, argument, scope, None), node),
    )
    written = ast.Compare(a, [op], [b]) if isinstance(op, ast.cmpop) else ast.BinOp(a, op, b)
    e = translate_expression(m, ast.copy_location(written, node), scope)
    return n.Not(make_nonempty_test(e), span=e.span) if func.attr == "isdisjoint" else e


def _translate_with_several_sets(
    m: MethodContext, of: n.Expr, func: ast.Attribute, node: ast.Call, scope: Scope
) -> n.Expr:
    """Translate ``a.union(b, *sets)`` as ``a.union(b).union(x for s in sets for x in s)``, and
    ``difference`` likewise."""
    at = m.span(node)
    for argument in node.args:
        given = argument
        if isinstance(argument, ast.Starred):
            rounds, each = translate_to_generators_and_element(m, argument.value, scope)
            found = translate_iteration_source(m, m.wrap_ir_in_ast_node(each, argument), scope)
            if has_unknown_element_sort(found.sort):
                raise m.make_error(Diagnostic.NOT_ITERABLE, argument, type=each.sort)
            x = fresh_variable(scope, "x", found.sort, at)
            element, rounds = found.element(x), (*rounds, make_generator(x, found.domain))
            sort = ir.SetSort(m.require_hashable(element.sort, argument))
            flat = n.Fold(n.FoldOp.SET, element, rounds, sort, span=at)
            given = m.wrap_ir_in_ast_node(flat, argument)
        call = ast.copy_location(ast.Call(func, [given], []), node)
        of = translate_set_method(m, of, func, call, scope)
    return of
