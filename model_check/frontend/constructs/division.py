"""Translate true division by a number where no float remains: in a comparison, or rounded.

The translation divides exactly, and Python rounds to a float. They agree while all operands are
below 2**24 in magnitude: a quotient that is not an integer is then at least 2**-24 away from one,
and the two roundings of ``a / d + b`` move it by less than 2**-27. A proof states this as a
condition, unless the operands are small numbers and sizes of collections.
"""

from __future__ import annotations

import ast
import math
from collections.abc import Callable

from ...ir import nodes as n
from ...ir import sorts as ir
from ..builders import make_int_literal, make_let_expression
from ..context import MethodContext
from ..dispatch import translate_expression
from ..scope import Scope

__all__ = ["clear_denominator", "translate_ceil_or_floor"]

Fraction = tuple[n.Expr, int]
"""A numerator, and a positive denominator."""

SMALL = 1024


def _has_true_division(node: ast.expr) -> bool:
    match node:
        case ast.BinOp(left, ast.Add() | ast.Sub(), right):
            return _has_true_division(left) != _has_true_division(right)
        case _:
            return isinstance(node, ast.BinOp) and isinstance(node.op, ast.Div)


def _is_small_integer(e: n.Expr) -> bool:
    """Return whether an int is a small number, the size of a collection, or a sum of these."""
    match e:
        case n.Literal():
            return abs(e.value or 0) < SMALL
        case n.Add() | n.Sub() | n.Mul(n.Literal(), n.Size()) | n.Mul(n.Size(), n.Literal()):
            return _is_small_integer(e.left) and _is_small_integer(e.right)
        case _:
            return isinstance(e, n.Size) and not isinstance(e.of, n.Range)


def _translate_int_used_as_float(m: MethodContext, node: ast.expr, scope: Scope) -> n.Expr:
    """Translate an int that Python converts to a float, and record it if it may be rounded."""
    e = translate_expression(m, node, scope, ir.INT)
    if not _is_small_integer(e):
        m.declared.float_operands.append(m.span(node))
    return e


def _multiply_by_factor(e: n.Expr, factor: int, scope: Scope) -> n.Expr:
    """Multiply an int. An optional one stays None if it is."""
    at, sort = e.span, e.sort
    if not isinstance(sort, ir.OptionSort):
        return n.Mul(make_int_literal(factor, at), e, span=at)

    def scale_unless_none(x: n.Expr) -> n.Expr:
        scaled = n.Some(
            _multiply_by_factor(n.Unwrap(x, ir.INT, span=at), factor, scope), sort, span=at
        )
        return n.If(n.IsNone(x, span=at), x, scaled, sort, span=at)

    return make_let_expression(scope, e, scale_unless_none)


def _translate_fraction(m: MethodContext, node: ast.expr, scope: Scope) -> Fraction:
    """Translate one quotient, to which integers may be added."""
    assert isinstance(node, ast.BinOp)
    if isinstance(node.op, ast.Div):
        divisor = _translate_int_used_as_float(m, node.right, scope)
        if not isinstance(divisor, n.Literal) or int(divisor.value or 0) <= 0:
            advice = "divide by a positive number, or multiply the other side instead"
            raise m.unsupported_error(node.right, "this divisor of `/`", advice)
        return _translate_int_used_as_float(m, node.left, scope), int(divisor.value or 0)
    a, b, denominator = _translate_to_common_denominator(
        m, node.left, node.right, scope, _translate_int_used_as_float
    )
    return (n.Add if isinstance(node.op, ast.Add) else n.Sub)(a, b, span=m.span(node)), denominator


def _translate_to_common_denominator(
    m: MethodContext,
    left: ast.expr,
    right: ast.expr,
    scope: Scope,
    translate_integer: Callable[[MethodContext, ast.expr, Scope], n.Expr],
) -> tuple[n.Expr, n.Expr, int]:
    """Return the numerators of a fraction and an integer, in either order, and the denominator."""
    if _has_true_division(left):
        a, denominator = _translate_fraction(m, left, scope)
        return (
            a,
            _multiply_by_factor(translate_integer(m, right, scope), denominator, scope),
            denominator,
        )
    b, denominator = _translate_fraction(m, right, scope)
    return (
        _multiply_by_factor(translate_integer(m, left, scope), denominator, scope),
        b,
        denominator,
    )


def clear_denominator(
    m: MethodContext, op: ast.cmpop, left: ast.expr, right: ast.expr, scope: Scope
) -> tuple[ast.expr, ast.expr]:
    """Return two operands that compare as these do, and have no ``/`` if just one had."""
    if _has_true_division(left) == _has_true_division(right):
        return left, right

    def translate_other_side(m: MethodContext, node: ast.expr, scope: Scope) -> n.Expr:
        """Python compares an int with a float without rounding, and None is unequal to it."""
        e = translate_expression(m, node, scope)
        may_be_none = isinstance(op, ast.Eq | ast.NotEq) and e.sort == ir.OptionSort(ir.INT)
        return e if may_be_none else m.coerce(e, ir.INT, node)

    a, b, _ = _translate_to_common_denominator(m, left, right, scope, translate_other_side)
    return m.wrap_ir_in_ast_node(a, left), m.wrap_ir_in_ast_node(b, right)


def translate_ceil_or_floor(m: MethodContext, node: ast.Call, scope: Scope) -> n.Expr:
    """Translate ``math.ceil`` or ``math.floor``."""
    (argument,), at = m.expect_arguments(node, 1, ast.unparse(node.func)), m.span(node)
    if not _has_true_division(argument):
        return translate_expression(m, argument, scope, ir.INT)
    e, denominator = _translate_fraction(m, argument, scope)
    if m.resolve_object(node.func, scope) is math.ceil:
        e = n.Add(e, make_int_literal(denominator - 1, at), span=at)
    return n.Div(e, make_int_literal(denominator, at), span=at)
