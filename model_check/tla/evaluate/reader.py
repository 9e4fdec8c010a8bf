"""The interface of the expression compiler that the rules for operators and binders use."""

from __future__ import annotations

import ast
from typing import Protocol

from .. import syntax as s
from ..errors import TlaError
from ..names import (
    Scope,
)
from .code import Code
from .frames import Frame
from .levels import (
    Levels,
)
from .values import Value

__all__ = ["Reader"]


class Reader(Protocol):
    """See :class:`.expressions.ExpressionEncoder`."""

    code: Code
    levels: Levels

    @property
    def choices(self) -> object: ...
    def expression(self, e: s.Expr, scope: Scope, frame: Frame) -> ast.expr: ...
    def truth(self, e: s.Expr, scope: Scope, frame: Frame) -> ast.expr: ...
    def number(self, e: s.Expr, scope: Scope, frame: Frame) -> ast.expr: ...
    def function(self, e: s.Expr, scope: Scope, arity: int, frame: Frame) -> ast.expr: ...
    def folded(self, e: s.Expr, scope: Scope) -> ast.expr | None: ...
    def known(self, e: s.Expr, scope: Scope) -> tuple[Value] | None: ...
    def ordered(self, values: frozenset[Value]) -> str: ...
    def temporal(self, e: s.Expr) -> TlaError: ...
