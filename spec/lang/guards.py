"""Recognise the guards that give a parameter its domain; shared by plain Python and the front
end."""

from __future__ import annotations

import ast
from typing import NamedTuple

__all__ = ["Interval", "conjuncts", "guarded_parameter"]


class Interval(NamedTuple):
    """The ints from ``low + low_offset`` up to, and without, ``high + high_offset``."""

    low: ast.expr
    low_offset: int
    high: ast.expr
    high_offset: int


def conjuncts(condition: ast.expr) -> list[ast.expr]:
    """Return the operands of an ``and``, at any depth, or the condition itself."""
    if isinstance(condition, ast.BoolOp) and isinstance(condition.op, ast.And):
        return [x for part in condition.values for x in conjuncts(part)]
    return [condition]


def guarded_parameter(condition: ast.expr) -> tuple[str, ast.expr | Interval] | None:
    """Return the name and the domain in ``x in domain`` or ``low <= x < high``, or None."""
    match condition:
        case ast.Compare(ast.Name(name), [ast.In()], [domain]):
            return name, domain
        case ast.Compare(
            low,
            [ast.Lt() | ast.LtE() as first, ast.Lt() | ast.LtE() as second],
            [ast.Name(name), high],
        ):
            offsets = int(isinstance(first, ast.Lt)), int(isinstance(second, ast.LtE))
            return name, Interval(low, offsets[0], high, offsets[1])
        case _:
            return None
