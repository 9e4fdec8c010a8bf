"""Translate shifts and powers, as in an exponential back-off.

The IR has only linear arithmetic and products, so a power is a lookup in a table. An exponent
beyond that table is an error, which plain Python then overrules.
"""

from __future__ import annotations

import ast
from functools import reduce

from ....spec.lang.errors import Span
from ...ir import nodes as n
from ...ir import sorts as ir
from ..builders import make_int_literal, make_let_expression
from ..context import MethodContext
from ..scope import Scope

__all__ = ["translate_power"]

LARGEST_POWER = 1 << 30
"""A multiple of it still fits into the 64 bits of native code."""
LARGEST_DEGREE = 4


def translate_power(
    m: MethodContext, node: ast.BinOp, a: n.Expr, b: n.Expr, scope: Scope
) -> n.Expr | None:
    """Translate ``a << b``, ``a >> b`` or ``a ** b``; return None for any other operation."""
    at = m.span(node)
    if not a.sort == b.sort == ir.INT:
        return None
    match node.op, a, b:
        case ast.LShift(), _, _:
            return _look_up(m, [n.Mul(a, x, span=at) for x in _list_powers(2, b, at)], b, at)
        case ast.RShift(), _, _:
            return _look_up(m, [n.Div(a, x, span=at) for x in _list_powers(2, b, at)], b, at)
        case ast.Pow(), _, n.Literal(int(k)) if 0 < k <= LARGEST_DEGREE and _is_normalised(m):
            return make_let_expression(
                scope, a, lambda x: reduce(lambda y, z: n.Mul(y, z, span=at), [x] * k)
            )
        case ast.Pow(), n.Literal(int(base)), _ if base > 1 and _is_normalised(m):
            m.note_stricter()  # a negative exponent gives a float
            return _look_up(m, _list_powers(base, b, at), b, at)
        case _:
            return None


def _is_normalised(m: MethodContext) -> bool:
    """The normal form comes first, since it writes a power of 2 as a shift."""
    return m.method in m.declared.annotations.normal_forms


def _find_limit(exponent: n.Expr) -> int | None:
    """Return the constant of ``min(i, 6)``, or of ``6``."""
    parts = (exponent.left, exponent.right) if isinstance(exponent, n.Min) else (exponent,)
    limits = (x.value for x in parts if isinstance(x, n.Literal))
    return next((x for x in limits if x is not None and x >= 0), None)


def _list_powers(base: int, exponent: n.Expr, at: Span) -> list[n.Expr]:
    limit, powers = _find_limit(exponent), [1]
    while powers[-1] * base <= LARGEST_POWER and len(powers) - 1 != limit:
        powers.append(powers[-1] * base)
    return [make_int_literal(x, at) for x in powers]


def _look_up(m: MethodContext, table: list[n.Expr], index: n.Expr, at: Span) -> n.Expr:
    if _find_limit(index) != len(table) - 1:
        m.note_stricter()
    return n.SeqItem(n.Seq(tuple(table), ir.SeqSort(ir.INT), span=at), index, ir.INT, span=at)
