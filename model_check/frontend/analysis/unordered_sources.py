"""Decide whether a choice in a node's method has the ties of ``spec/lang/ties``."""

from __future__ import annotations

import ast

from ....spec.lang.values import Sort, TotalOrder
from ...ir import sorts as ir
from ..coercion import strip_optional
from ..context import MethodContext
from ..dispatch import translate_expression
from ..python_sorts import DictSort
from ..scope import Scope

__all__ = ["is_unordered_in_node"]


def is_unordered_in_node(m: MethodContext, source: ast.expr | None, scope: Scope) -> bool:
    """Return whether plain Python refuses a tie among the values that come from a source."""
    if source is None or not m.refuses_ties or m.fixes_order:
        return False
    if isinstance(source, ast.Call | ast.SetComp):
        return True
    if isinstance(source, ast.Name) and source.id in m.callee.views:
        return True
    if (cls := m.resolve_class(source, scope)) is not None:
        return issubclass(cls, Sort) and not issubclass(cls, TotalOrder)
    return isinstance(
        strip_optional(translate_expression(m, source, scope).sort), ir.SetSort | DictSort
    )
