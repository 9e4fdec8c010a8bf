"""Run-time errors that translated code has, and plain Python does not.

Translated dicts have no order that could break a tie (:mod:`.ties`), and translated sequences take
no computed negative index. A translated ``while`` has few rounds (:mod:`.long_loops`). Node code
may rely on more, because Python defines its meaning. After such an error, ``check`` therefore
starts again with the handlers as plain Python.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

from .diagnostics import Diagnostic
from .errors import SpecError

__all__ = ["as_in_host", "is_error_of_translation", "is_strict"]

_is_strict = ContextVar("is_strict", default=True)


def is_strict() -> bool:
    """Whether instrumented code raises the errors that only translated code has."""
    return _is_strict.get()


@contextmanager
def as_in_host() -> Iterator[None]:
    """Inside the block, a node takes the first of several values, counts a negative index
    from the end, and may run a long ``while``, as it does in a real host."""
    token = _is_strict.set(False)
    try:
        yield
    finally:
        _is_strict.reset(token)


def is_error_of_translation(error: SpecError | None) -> bool:
    """Whether plain Python may run a step in which translated node code has this error."""
    codes = Diagnostic.TIE.code, Diagnostic.ERROR_IN_SOME_ORDER.code
    return error is not None and (error.code in codes or error.counts_from_end or error.is_stricter)
