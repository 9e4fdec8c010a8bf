"""Recursive helpers with a declared maximum depth.

Engines inline helpers, so the depth must be known in advance. A deeper call is an error in every
engine, and in Python too: :mod:`.instrumentation` wraps the body in :func:`enter_recursive_call`.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import ExitStack
from contextvars import ContextVar
from typing import Any, TypeVar

from .diagnostics import Diagnostic
from .source import called_from

__all__ = ["MAX_DEPTH", "enter_recursive_call", "recursive"]

F = TypeVar("F", bound=Callable[..., Any])
MAX_DEPTH = 32

_open: ContextVar[tuple[tuple[str, int], ...]] = ContextVar("open", default=())


def recursive(depth: int) -> Callable[[F], F]:
    """Allow a helper that returns a value to recurse, directly or indirectly, with at most
    ``depth`` nested calls. **Errors** BP517 for a depth outside 1..32."""
    if type(depth) is not int or not 0 < depth <= MAX_DEPTH:
        raise Diagnostic.RECURSION_DEPTH.error(called_from(), most=MAX_DEPTH)

    def mark(f: F) -> F:
        f.__depth__ = depth  # type: ignore[attr-defined]  # read by the front end
        return f

    return mark


def enter_recursive_call(name: str, helper: int, depth: int) -> ExitStack:
    """Return a context that counts one more nested call of a helper. **Errors** BP518."""
    if _open.get().count((name, helper)) >= depth:
        raise Diagnostic.RECURSION_TOO_DEEP.error(called_from(), name=name, depth=depth)
    call = ExitStack()
    call.callback(_open.reset, _open.set((*_open.get(), (name, helper))))
    return call
