"""Preserve strict evaluation: Python evaluates an unneeded operand too, and that can raise."""

from __future__ import annotations

from ..ir import nodes as n
from ..ir import sorts as ir
from ..ir.walk import children, may_raise_error, subexpressions
from .coercion import has_unknown_element_sort, strip_optional

__all__ = ["force_evaluation", "make_type_test_evaluate_operand"]

STRICT = (n.Tuple, n.Seq, n.SetOf, n.Some, n.Concat, n.UnionOf, n.Intersect, n.SetMinus)


def make_type_test_evaluate_operand(e: n.Expr, test: n.Expr) -> n.Expr:
    """Make a test on the sort of ``e`` evaluate all of ``e``; for a tuple it could skip parts."""
    return force_evaluation(e, test) if isinstance(strip_optional(e.sort), ir.TupleSort) else test


def force_evaluation(operand: n.Expr, result: n.Expr) -> n.Expr:
    """Return ``result``, preceded by the evaluation of ``operand`` for its run-time errors."""
    if not may_raise_error(operand):
        return result
    if has_unknown_element_sort(operand.sort):  # no variable can have such a sort
        if isinstance(operand, STRICT):
            for part in reversed(children(operand)):
                result = force_evaluation(part, result)
            return result
        if isinstance(operand, n.If):
            true = n.Literal(True, ir.BOOL, span=operand.span)
            then, orelse = (force_evaluation(x, true) for x in (operand.then, operand.orelse))
            operand = n.If(operand.test, then, orelse, ir.BOOL, span=operand.span)
    inner = sum(isinstance(x, n.LetIn) for x in subexpressions(result))  # names are bound once
    return n.LetIn(f"unused {inner}", operand, result, result.sort, span=result.span)
