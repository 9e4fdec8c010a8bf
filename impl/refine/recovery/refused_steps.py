"""A `require` that fails in the recovery test: a rule of the protocol, or a bound of its model."""

from __future__ import annotations

import ast
import linecache
from functools import cache
from typing import Any

from ....spec.lang.callees import names_in, reachable_functions
from ....spec.lang.errors import UsageError, shown_path
from ....spec.lang.mistakes import innermost_span
from ....spec.lang.protocol import Disabled

__all__ = ["StepRefused", "uses_require"]

ORDERS = ast.Lt, ast.LtE, ast.Gt, ast.GtE


class StepRefused(UsageError):
    """``limit`` is the place of the `require` if that may compare magnitudes, as a bound does."""

    def __init__(self, handler: str, error: Disabled) -> None:
        super().__init__(
            f"a `require` has failed in {handler}(), and the recovery test cannot "
            "undo a step; write `if not ...: return`"
        )
        span = innermost_span(error)
        is_limit = span is not None and _may_be_limit(span.file, span.line)
        self.limit = f"{shown_path(span.file)}:{span.line}" if span and is_limit else ""


@cache
def uses_require(cls: type[Any]) -> bool:
    return any("require" in names_in(x.__code__) for x in reachable_functions(cls))


@cache
def _may_be_limit(file: str, line: int) -> bool:
    """A condition that calls a function may hide the comparison."""
    statements = (
        x for x in ast.walk(ast.parse("".join(linecache.getlines(file)))) if isinstance(x, ast.Expr)
    )
    calls = (x.value for x in statements if x.lineno <= line <= (x.end_lineno or x.lineno))
    parts = (y for x in calls for y in ast.walk(x) if y is not x)
    return any(isinstance(x, (ast.Call, *ORDERS)) for x in parts)
