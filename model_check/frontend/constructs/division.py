"""Translate true division by a number where no float remains: in a comparison, or rounded.

The rounding of a float cannot change these results for integers below 2**53.
"""

from __future__ import annotations

import ast
import math

from ...ir import nodes as n
from ...ir import sorts as ir
from ..builders import number
from ..context import MethodContext
from ..dispatch import translate_expression
from ..scope import Scope

__all__ = ["clear_denominator", "translate_rounding"]

Fraction = tuple[n.Expr, int]
"""A numerator, and a positive denominator."""


def _has_quotient(node: ast.expr) -> bool:
    match node:
        case ast.BinOp(left, ast.Add() | ast.Sub(), right):
            return _has_quotient(left) != _has_quotient(right)
        case _:
            return isinstance(node, ast.BinOp) and isinstance(node.op, ast.Div)


def _translate_scaled(m: MethodContext, node: ast.expr, factor: int, scope: Scope) -> n.Expr:
    at = m.span(node)
    return n.Mul(number(factor, at), translate_expression(m, node, scope, ir.INT), span=at)


def _translate_fraction(m: MethodContext, node: ast.expr, scope: Scope) -> Fraction:
    """Translate one quotient, to which integers may be added."""
    assert isinstance(node, ast.BinOp)
    if isinstance(node.op, ast.Div):
        divisor = translate_expression(m, node.right, scope, ir.INT)
        if not isinstance(divisor, n.Literal) or int(divisor.value or 0) <= 0:
            advice = "divide by a positive number, or multiply the other side instead"
            raise m.unsupported_error(node.right, "this divisor of `/`", advice)
        return translate_expression(m, node.left, scope, ir.INT), int(divisor.value or 0)
    a, b, denominator = _translate_pair(m, node.left, node.right, scope)
    return (n.Add if isinstance(node.op, ast.Add) else n.Sub)(a, b, span=m.span(node)), denominator


def _translate_pair(
    m: MethodContext, left: ast.expr, right: ast.expr, scope: Scope
) -> tuple[n.Expr, n.Expr, int]:
    """Return the numerators of a fraction and an integer, in either order, and the denominator."""
    if _has_quotient(left):
        a, denominator = _translate_fraction(m, left, scope)
        return a, _translate_scaled(m, right, denominator, scope), denominator
    b, denominator = _translate_fraction(m, right, scope)
    return _translate_scaled(m, left, denominator, scope), b, denominator


def clear_denominator(
    m: MethodContext, left: ast.expr, right: ast.expr, scope: Scope
) -> tuple[ast.expr, ast.expr]:
    """Return two operands that compare as these do, and have no ``/`` if just one had."""
    if _has_quotient(left) == _has_quotient(right):
        return left, right
    a, b, _ = _translate_pair(m, left, right, scope)
    return m.stand_in(a, left), m.stand_in(b, right)


def translate_rounding(m: MethodContext, node: ast.Call, scope: Scope) -> n.Expr:
    """Translate ``math.ceil`` or ``math.floor``."""
    (argument,), at = m.expect_arguments(node, 1, ast.unparse(node.func)), m.span(node)
    if not _has_quotient(argument):
        return translate_expression(m, argument, scope, ir.INT)
    e, denominator = _translate_fraction(m, argument, scope)
    if m.resolve_object(node.func, scope) is math.ceil:
        e = n.Add(e, number(denominator - 1, at), span=at)
    return n.Div(e, number(denominator, at), span=at)
