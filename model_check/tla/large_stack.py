"""Run the evaluator in a thread with a large stack, since TLA+ operators may recurse deeply."""

from __future__ import annotations

import math
import sys
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from typing import TypeVar

from ...spec.lang.stack import with_deep_stack
from .errors import TlaError

__all__ = ["run_on_large_stack"]

T = TypeVar("T")
STACK_BYTES = 512 << 20
RECURSION_LIMIT = 200_000
"""The stack has room for this many frames."""
POLL_S = 0.2
"""The longest single wait: Windows does not interrupt a wait without a timeout."""


class _LargeStackThread(threading.Thread):
    """Its class tells a nested call that the stack is large already."""

    def run(self) -> None:
        with suppress(KeyboardInterrupt):  # an interrupt can arrive just after the work has ended
            super().run()


def run_on_large_stack(work: Callable[[], T], *, seconds: float = math.inf) -> T:
    """Call ``work`` on a large stack, and return its result or raise its error.

    The first Ctrl-C is raised inside ``work``, so that a search can report what it has found. The
    second is raised here. After ``seconds``, ``work`` is interrupted in the same way until it ends,
    and its result is discarded; a nested call cannot have such a limit.

    **Errors** TlaError if even this stack overflows; TimeoutError after ``seconds``.
    """
    if isinstance(threading.current_thread(), _LargeStackThread):
        assert seconds == math.inf
        return work()
    results: list[T] = []
    errors: list[BaseException] = []
    started, finished = threading.Event(), threading.Event()

    def run() -> None:
        try:
            started.set()
            results.append(with_deep_stack(work))
        except RecursionError:
            errors.append(
                TlaError(
                    "a definition needs itself without end",
                    "look for a definition that refers to itself, and for a recursive action",
                )
            )
        except BaseException as error:
            errors.append(error)
        finally:
            finished.set()

    limit, size = sys.getrecursionlimit(), threading.stack_size(STACK_BYTES)
    thread = _LargeStackThread(target=run, daemon=True)
    deadline_s = time.monotonic() + seconds
    try:
        sys.setrecursionlimit(RECURSION_LIMIT)
        thread.start()
        threading.stack_size(size)
        try:
            _wait_interruptibly(finished, deadline_s)
        except KeyboardInterrupt:
            forward_interrupt(thread)
            _wait_interruptibly(finished, deadline_s)
        if not finished.is_set():
            started.wait()
            while thread.is_alive() and not finished.is_set():  # a search survives an interrupt
                forward_interrupt(thread)
                thread.join(POLL_S)
            raise TimeoutError
    finally:
        sys.setrecursionlimit(limit)
        threading.stack_size(size)
    if errors:
        raise errors[0]
    return results[0]


def _wait_interruptibly(event: threading.Event, deadline_s: float) -> None:
    while (left_s := deadline_s - time.monotonic()) > 0 and not event.wait(min(left_s, POLL_S)):
        pass


def forward_interrupt(thread: threading.Thread) -> None:
    """Raise KeyboardInterrupt in another thread, as Ctrl-C does in the main one. A native search
    raises it itself, at a point where it can save a checkpoint."""
    import ctypes  # noqa: PLC0415  # only after Ctrl-C

    from ..explore.interruption import forward_interrupt_to_thread  # noqa: PLC0415  # likewise

    if thread.ident is not None and not forward_interrupt_to_thread(thread):
        error = ctypes.py_object(KeyboardInterrupt)
        ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(thread.ident), error)
