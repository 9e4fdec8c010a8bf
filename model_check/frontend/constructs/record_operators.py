"""Translate an operator to a call of the special method that a record defines for it."""

from __future__ import annotations

import ast
import functools
from collections.abc import Sequence
from contextlib import suppress
from typing import Any

from ....spec.lang.callees import is_user_function
from ....spec.lang.errors import SpecError
from ....spec.lang.syntax_trees import locate
from ...ir import nodes as n
from ...ir import sorts as ir
from ..builders import make_assertion, make_int_literal, make_let_expression
from ..coercion import unwrap_with_none_check
from ..context import Callee, MethodContext, getattr_static
from ..dispatch import translate_expression
from ..functions import translate_value_returning_call
from ..scope import Scope

__all__ = ["translate_own_comparison", "translate_own_operator"]

NAMES: dict[type, tuple[str, str]] = {
    ast.Lt: ("__lt__", "__gt__"), ast.LtE: ("__le__", "__ge__"),
    ast.Gt: ("__gt__", "__lt__"), ast.GtE: ("__ge__", "__le__"),
}  # fmt: skip
"""The method of a comparison, and that which Python otherwise calls with swapped operands."""


def _find_member(m: MethodContext, sort: ir.Sort, name: str) -> Any:
    cls = m.declared.annotations.python_class_of_sort(sort)
    return getattr_static(cls, name) if cls and isinstance(sort, ir.RecordSort) else None


def _call(
    m: MethodContext, method: Any, given: Sequence[n.Expr | ast.expr], at: ast.AST, scope: Scope
) -> n.Expr:
    assert not isinstance(given[0], ast.expr)
    of, *others = (x if isinstance(x, ast.expr) else m.wrap_ir_in_ast_node(x, at) for x in given)
    call = locate(ast.Call(ast.Attribute(of, method.__name__, ast.Load()), others, []), at)
    callee = Callee(method, False, given[0].sort)
    return translate_value_returning_call(m, callee, call, scope, False, of)


def translate_own_operator(
    m: MethodContext, name: str, node: ast.expr, others: Sequence[n.Expr | ast.expr], scope: Scope
) -> n.Expr | None:
    """Call this special method of an operand; return None if the user has defined none."""
    if not any(is_user_function(getattr_static(x, name)) for x in m.declared.annotations.records):
        return None
    of = None
    with suppress(SpecError):  # an iterable need not be a value
        of = unwrap_with_none_check(translate_expression(m, node, scope))
    if of is None or not is_user_function(method := _find_member(m, of.sort, name)):
        return None
    result, at = _call(m, method, [of, *others], node, scope), m.span(node)
    if name != "__len__":
        return result

    def checked(size: n.Expr) -> n.Expr:
        check = make_assertion(scope, n.Le(make_int_literal(0, at), size, span=at), at)
        return n.LetIn(check.name, check.value, size, ir.INT, span=at)

    return make_let_expression(scope, m.coerce(result, ir.INT, node), checked)


def translate_own_comparison(
    m: MethodContext, op: ast.cmpop, a: n.Expr, b: n.Expr, node: ast.AST, scope: Scope
) -> n.Expr | None:
    """Compare two records of one class by its own methods, or by those that ``total_ordering``
    derives from ``__lt__``. Return None if it has none."""
    if a.sort != b.sort:
        return None
    method, swapped = (_find_member(m, a.sort, x) for x in NAMES[type(op)])
    if method is None:
        method, a, b = swapped, b, a
    less = _find_member(m, a.sort, "__lt__")
    derived = {getattr(functools, f"_{x}_from_lt"): x for x in ("ge", "gt", "le")}
    kind = next((x for known, x in derived.items() if known is method), None)
    if not is_user_function(method := less if kind else method):
        return None
    test, at = _call(m, method, [a, b], node, scope), m.span(node)
    if test.sort != ir.BOOL or m.is_usable_only_as_condition(test):
        return None
    if kind in ("gt", "le"):
        test = n.Or((test, n.Eq(a, b, span=at)), span=at)
    return n.Not(test, span=at) if kind in ("ge", "gt") else test
