"""Abandon a call after a number of executed lines, which does not depend on the machine's speed."""

from __future__ import annotations

import sys
from collections.abc import Callable
from types import FrameType
from typing import Any

__all__ = ["run_with_line_limit"]


class _LineLimitReached(BaseException):
    """Not an Exception, which would be reported as an error of the specification."""


def run_with_line_limit(call: Callable[[], None], lines: int) -> bool:
    """Run a call for at most ``lines`` lines of Python, and return whether it has finished."""

    def trace(_frame: FrameType, event: str, _argument: object) -> Any:
        nonlocal lines
        if event == "line":
            lines -= 1
            if lines < 0:
                raise _LineLimitReached
        return trace

    before = sys.gettrace()
    sys.settrace(trace)
    try:
        call()
    except _LineLimitReached:
        return False
    finally:
        sys.settrace(before)
    return True
