"""Cache what reflection finds out about a specification, for the duration of one run.

Nothing is kept between runs, because a notebook or a test may then change a class or a global.
"""

from __future__ import annotations

from collections.abc import Callable, Generator, Hashable
from contextlib import contextmanager
from contextvars import ContextVar
from functools import wraps
from typing import Any, TypeVar, cast

__all__ = ["cached_during_run", "caching_reflection"]

Argument = TypeVar("Argument")
Result = TypeVar("Result")

_results: ContextVar[dict[Hashable, Any] | None] = ContextVar("reflection", default=None)


@contextmanager
def caching_reflection(results: dict[Hashable, Any] | None = None) -> Generator[None, None, None]:
    """Mark a run: the user's classes and globals do not change within this context. A run within
    another is a part of it. Blocks that are given the same ``results`` are one run too."""
    outer = _results.get() if results is None else results
    token = _results.set({} if outer is None else outer)
    try:
        yield
    finally:
        _results.reset(token)


def cached_during_run(function: Callable[[Argument], Result]) -> Callable[[Argument], Result]:
    """Cache a function within :func:`caching_reflection`. Callers must not change its result.

    >>> wrap = cached_during_run(lambda x: [x])
    >>> with caching_reflection():
    ...     first, second = wrap(1), wrap(1)
    >>> first is second, first is wrap(1)
    (True, False)
    """

    @wraps(function)
    def cached(argument: Argument) -> Result:
        if (results := _results.get()) is None:
            return function(argument)
        if (function, argument) not in results:
            results[function, argument] = function(argument)
        return cast("Result", results[function, argument])

    return cached
