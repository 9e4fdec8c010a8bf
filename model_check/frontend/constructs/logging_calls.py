"""Translate a call of a logger. It has no effect, but evaluating an argument can fail."""

from __future__ import annotations

import ast
from collections.abc import Iterator

from ....spec.lang.logging_calls import LEVELS, is_logger
from ...ir import nodes as n
from ...ir.walk import may_raise_error
from ..context import MethodContext
from ..dispatch import translate_value_or_condition
from ..scope import Scope

__all__ = ["translate_logging_call"]


def translate_logging_call(m: MethodContext, call: ast.Call, scope: Scope) -> list[n.Stmt] | None:
    """Return the statements that evaluate the arguments, or None if this call does not log."""
    func = call.func
    if not isinstance(func, ast.Attribute) or func.attr not in LEVELS:
        return None
    if not is_logger(m.resolve_object(func.value, scope)):
        return None
    arguments = (*call.args, *(k.value for k in call.keywords))
    parts = (x for argument in arguments for x in _shown_values(m, argument, scope))
    values = [translate_value_or_condition(m, x, scope) for x in parts]
    return [
        n.Let(scope.names.fresh("logged"), x, span=x.span) for x in values if may_raise_error(x)
    ]


def _shown_values(m: MethodContext, node: ast.expr, scope: Scope) -> Iterator[ast.expr]:
    """Yield the expressions of the language that an argument turns into text."""
    match node:
        case ast.Constant():
            pass
        case ast.JoinedStr(parts):
            for part in parts:
                yield from _shown_values(m, part, scope)
        case ast.FormattedValue(value, _, None):
            yield from _shown_values(m, value, scope)
        case ast.Call(func, [value], []) if m.resolve_object(func, scope) in (str, repr):
            yield value
        case _:
            yield node
