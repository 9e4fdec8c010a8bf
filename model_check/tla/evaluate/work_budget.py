"""Work accounting, which lets the evaluator be interrupted.

It is interrupted when the time limit is reached, and when a speculative evaluation turns out to be
expensive, so that native code can do it instead.
"""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar

__all__ = [
    "BudgetExceeded",
    "DeadlineReached",
    "aborting_if_slow",
    "charge_work",
    "check_budget_before_long_work",
    "check_deadline",
    "limit_time",
    "limit_total_time",
    "limit_work",
    "shorten_to_total_time",
    "time_left_s",
]

BRIEF = 10_000
"""The number of elements that a speculative evaluation may visit; also the number between two
checks of the clock."""

HASTE = ContextVar("haste", default=False)
LEFT = ContextVar("left", default=BRIEF)
RATION = ContextVar("ration", default=math.inf)
DEADLINE = ContextVar("deadline", default=math.inf)
TOTAL_DEADLINE = ContextVar("total_deadline", default=math.inf)


class BudgetExceeded(BaseException):
    """An evaluation exceeded its work budget. This is not an error, so it bypasses handlers of
    ``Exception``."""


class DeadlineReached(BaseException):
    """The time limit was reached. This also bypasses handlers of ``Exception``."""


@contextmanager
def aborting_if_slow(on: bool = True) -> Iterator[None]:
    """Evaluate speculatively: give up as soon as the work becomes expensive."""
    before, left = HASTE.set(on), LEFT.set(BRIEF)
    try:
        yield
    finally:
        HASTE.reset(before)
        LEFT.reset(left)


@contextmanager
def limit_work(units: int) -> Iterator[Callable[[], float]]:
    """Limit the work to about ``units`` times BRIEF elements, a limit that needs no clock. Yields a
    function that returns the number of units used."""
    before = RATION.set(units)
    try:
        with aborting_if_slow(False):
            yield lambda: units - RATION.get()
    finally:
        RATION.reset(before)


@contextmanager
def limit_time(seconds: float | None) -> Iterator[None]:
    seconds = shorten_to_total_time(seconds)
    before = DEADLINE.set(math.inf if seconds is None else time.monotonic() + seconds)
    try:
        yield
    finally:
        DEADLINE.reset(before)


def time_left_s() -> float:
    return max(0.0, DEADLINE.get() - time.monotonic())


@contextmanager
def limit_total_time(seconds: float) -> Iterator[None]:
    """Set a deadline that no ``limit_time`` within the block can extend."""
    before = TOTAL_DEADLINE.set(time.monotonic() + seconds)
    try:
        with limit_time(None):
            yield
    finally:
        TOTAL_DEADLINE.reset(before)


def shorten_to_total_time(seconds: float | None) -> float | None:
    """Return a time limit, or what is left of ``limit_total_time`` if that is less."""
    left_s = max(0.0, TOTAL_DEADLINE.get() - time.monotonic())
    return seconds if left_s >= (math.inf if seconds is None else seconds) else left_s


def check_deadline() -> None:
    """Check the clock. **Errors** DeadlineReached."""
    if time.monotonic() >= DEADLINE.get():
        raise DeadlineReached


def check_budget_before_long_work() -> None:
    """Call this before starting expensive work. **Errors** BudgetExceeded if the evaluation is
    speculative or out of budget; DeadlineReached."""
    RATION.set(RATION.get() - 1)
    if HASTE.get() or RATION.get() < 0:
        raise BudgetExceeded
    check_deadline()


def charge_work(elements: int) -> None:
    """Call this before visiting ``elements`` elements. **Errors** as for expensive work, once the
    counts add up to it."""
    left = LEFT.get() - elements
    LEFT.set(BRIEF if left < 0 else left)
    if left < 0:
        RATION.set(RATION.get() - -left // BRIEF)
        check_budget_before_long_work()
