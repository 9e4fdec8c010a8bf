"""Run a long call of native code on another thread, so that a time limit or Ctrl-C ends the wait.

The call itself cannot be stopped. It runs on, and nothing may use the memory that it changes.
"""

from __future__ import annotations

import atexit
import os
import sys
import threading
from collections.abc import Callable
from contextlib import suppress
from typing import Generic, TypeVar

__all__ = ["BackgroundCall", "exit_if_a_call_is_running"]

T = TypeVar("T")

POLL_S = 0.05


class BackgroundCall(threading.Thread, Generic[T]):
    """A call that starts at once. Python waits for it before it exits or forks."""

    _result: T

    def __init__(self, work: Callable[[], T]) -> None:
        super().__init__(daemon=False)
        self._work, self._finished = work, threading.Event()
        self._error: BaseException | None = None
        try:
            self.start()
        except RuntimeError:  # no memory for a thread
            self.run()

    def run(self) -> None:
        try:
            self._result = self._work()
        except BaseException as error:
            self._error = error
        finally:
            del self._work  # and with it the memory of its arguments
            self._finished.set()

    @property
    def is_done(self) -> bool:
        return self._finished.is_set()

    def wait(self, poll: Callable[[], None] | None = None) -> T:
        """Return the result, or raise the error. Until then call ``poll``, which may raise."""
        while not self._finished.wait(POLL_S):
            if poll is not None:
                poll()
        if self._error is not None:
            raise self._error
        return self._result


def _list_running() -> list[threading.Thread]:
    others = (x for x in threading.enumerate() if x is not threading.current_thread())
    return [x for x in others if isinstance(x, BackgroundCall) and not x.is_done]


def _wait_for_all() -> None:
    """A child process would inherit the locks that a call holds."""
    for call in _list_running():
        call.join()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_wait_for_all)


def exit_if_a_call_is_running(code: int) -> None:
    """End the process without waiting for abandoned calls. An ordinary exit would have to wait,
    because it frees memory that they use."""
    if _list_running():
        atexit._run_exitfuncs()
        for stream in (sys.stdout, sys.stderr):
            with suppress(OSError):
                stream.flush()
        os._exit(code)
