"""Helpers that call themselves, to a stated depth.

Engines expand helpers in place, so the depth must be known beforehand. A call that goes deeper is a
mistake in every engine, and in Python too: :mod:`.indices` puts the body under :func:`deeper`.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import ExitStack
from contextvars import ContextVar
from typing import Any, TypeVar

from .diagnostics import Diagnostic
from .source import called_from

__all__ = ["DEEPEST", "deeper", "recursive"]

F = TypeVar("F", bound=Callable[..., Any])
DEEPEST = 32

_open: ContextVar[tuple[tuple[str, int], ...]] = ContextVar("open", default=())


def recursive(depth: int) -> Callable[[F], F]:
    """A helper with a value that may call itself, also by way of others: at most ``depth`` calls of
    it are open at a time. **Errors** BP517 for a depth outside 1..32."""
    if type(depth) is not int or not 0 < depth <= DEEPEST:
        raise Diagnostic.RECURSION_DEPTH.error(called_from(), most=DEEPEST)

    def mark(f: F) -> F:
        f.__depth__ = depth  # type: ignore[attr-defined]  # read by the front end
        return f

    return mark


def deeper(name: str, helper: int, depth: int) -> ExitStack:
    """One more call is open of the helper with this identity. **Errors** BP518."""
    if _open.get().count((name, helper)) >= depth:
        raise Diagnostic.RECURSION_TOO_DEEP.error(called_from(), name=name, depth=depth)
    call = ExitStack()
    call.callback(_open.reset, _open.set((*_open.get(), (name, helper))))
    return call
