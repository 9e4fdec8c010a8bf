"""The evaluator says how much work it does, so that it can be stopped: when the time is over, and
when what it only tries turns out long, and machine code may do it instead."""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar

__all__ = ["Outgrown", "Overdue", "hastily", "long_work", "on_time", "rationed", "within", "work"]

BRIEF = 10_000
"""So many elements are gone through in haste, or between two looks at the clock."""

HASTE = ContextVar("haste", default=False)
LEFT = ContextVar("left", default=BRIEF)
RATION = ContextVar("ration", default=math.inf)
DEADLINE = ContextVar("deadline", default=math.inf)


class Outgrown(BaseException):
    """What was to be brief is not. It is no error, and no handler of errors sees it."""


class Overdue(BaseException):
    """The time is over. Likewise."""


@contextmanager
def hastily(on: bool = True) -> Iterator[None]:
    before, left = HASTE.set(on), LEFT.set(BRIEF)
    try:
        yield
    finally:
        HASTE.reset(before)
        LEFT.reset(left)


@contextmanager
def rationed(units: int) -> Iterator[Callable[[], float]]:
    """Raise Outgrown after about ``units`` times BRIEF elements: a limit that needs no clock.
    Gives a function that says how many units have been used."""
    before = RATION.set(units)
    try:
        with hastily(False):
            yield lambda: units - RATION.get()
    finally:
        RATION.reset(before)


@contextmanager
def within(seconds: float | None) -> Iterator[None]:
    before = DEADLINE.set(math.inf if seconds is None else time.monotonic() + seconds)
    try:
        yield
    finally:
        DEADLINE.reset(before)


def on_time() -> None:
    """**Errors** Overdue."""
    if time.monotonic() >= DEADLINE.get():
        raise Overdue


def long_work() -> None:
    """Said before such work is begun. **Errors** Outgrown if there is haste; Overdue."""
    RATION.set(RATION.get() - 1)
    if HASTE.get() or RATION.get() < 0:
        raise Outgrown
    on_time()


def work(elements: int) -> None:
    """Said before so many are gone through. **Errors** as for long work, when it adds up."""
    left = LEFT.get() - elements
    LEFT.set(BRIEF if left < 0 else left)
    if left < 0:
        RATION.set(RATION.get() - -left // BRIEF)
        long_work()
