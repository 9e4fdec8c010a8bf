"""Tell a long ``while`` from an endless one.

Translated code reports both as BP521. Plain Python can run the first, and would hang in the second.
So the call is repeated with a far higher limit.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextvars import ContextVar

from .diagnostics import Diagnostic
from .errors import SpecError

__all__ = ["further_iterations", "is_loop_limit", "loops_end"]

LONGEST_LOOP = 1_000_000
PATIENCE_S = 2.0
"""Processor time, for a loop whose rounds get ever slower because it builds a value."""

_deadline_s = ContextVar[float | None]("deadline_s", default=None)


def is_loop_limit(error: SpecError | None) -> bool:
    return error is not None and error.code == Diagnostic.ENDLESS_LOOP.code


def further_iterations(done: int) -> Iterator[int]:
    """Yield the rounds that a ``while`` may take beyond its limit; none outside ``loops_end``."""
    if (deadline_s := _deadline_s.get()) is not None:
        for i in range(done, LONGEST_LOOP):
            if (i < 256 or i % 64 == 0) and time.process_time() > deadline_s:
                return
            yield i


def loops_end(call: Callable[[], object]) -> bool:
    """Return whether instrumented code that has raised BP521 ends if its loops may go on, be it
    with another error."""
    token = _deadline_s.set(time.process_time() + PATIENCE_S)
    try:
        call()
    except SpecError as error:
        return not is_loop_limit(error)
    finally:
        _deadline_s.reset(token)
    return True
