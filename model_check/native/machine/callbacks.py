"""Carry an exception of a Python callback through the native code that called it."""

from __future__ import annotations

import sys
from collections.abc import Callable
from threading import current_thread, main_thread
from typing import Any

__all__ = ["Interruption"]


class Interruption:
    """A callback stores its exception in ``error``, and makes the native code return."""

    def __init__(self) -> None:
        self.error: BaseException | None = None

    def call(self, function: Callable[..., int], *args: Any) -> int:
        """Call native code, and raise what could not be raised through it. A signal handler may
        raise before a callback's first line, and ctypes then calls the unraisable hook."""
        hook, is_main = sys.unraisablehook, current_thread() is main_thread()

        def keep(raised: sys.UnraisableHookArgs) -> None:
            if "ctypes callback" in (raised.err_msg or ""):
                self.error = raised.exc_value
            else:
                hook(raised)

        try:
            if is_main:
                sys.unraisablehook = keep
            result = function(*args)
        finally:
            if is_main:
                sys.unraisablehook = hook
        if (stop := self.error) is not None:
            self.error = None
            raise stop
        return result
