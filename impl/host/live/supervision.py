"""End a node's process when its parent ends, or when a handler keeps it from obeying a signal."""

from __future__ import annotations

import asyncio
import os
import signal
import threading
from collections.abc import Callable
from contextlib import suppress
from functools import cache
from types import FrameType

__all__ = [
    "CHILD",
    "cancel_signal_timer",
    "exit_with_parent",
    "is_child",
    "lifeline",
    "stop_on_signals",
]

CHILD = "BALLOTPROOF_RUN_CHILD"
"""An environment variable: standard input is the parent's :func:`lifeline`."""

GRACE_S = 0.5
"""How long a handler may go on after a signal. Few take more than a millisecond."""


@cache
def lifeline() -> int:
    """Return the reading end of a pipe that stays open and silent as long as this process lives."""
    return os.pipe()[0]


def is_child() -> bool:
    return CHILD in os.environ


def exit_with_parent() -> None:
    """Send this process SIGTERM when its parent ends, even by ``kill -9``."""
    main = threading.get_ident()

    def wait() -> None:
        os.read(0, 1)
        signal.pthread_kill(main, signal.SIGTERM)

    threading.Thread(target=wait, name="lifeline", daemon=True).start()


def stop_on_signals(
    name: str, stop: Callable[[], None], locate: Callable[[FrameType | None], str | None]
) -> None:
    """Call ``stop`` in the event loop on SIGTERM or SIGINT. A handler that loops never returns to
    the loop. So if ``locate`` names one a little later, the process ends there, as in a crash."""

    def exit_if_stuck(_: int, frame: FrameType | None) -> None:
        if (place := locate(frame)) is not None:
            with suppress(OSError):
                os.write(2, f"Error: {name} stops: {place}\n".encode())
            os._exit(1)
        signal.setitimer(signal.ITIMER_REAL, GRACE_S)

    def start_timer(*_: object) -> None:
        if not signal.getitimer(signal.ITIMER_REAL)[0]:
            signal.signal(signal.SIGALRM, exit_if_stuck)
            signal.setitimer(signal.ITIMER_REAL, GRACE_S)

    for number in (signal.SIGTERM, signal.SIGINT):
        asyncio.get_running_loop().add_signal_handler(number, stop)
        signal.signal(number, start_timer)  # the loop learns of the signal through its wakeup fd


def cancel_signal_timer() -> None:
    """Call this when the server has stopped, since a late alarm would kill the interpreter."""
    if getattr(signal.getsignal(signal.SIGALRM), "__module__", "") == __name__:
        signal.setitimer(signal.ITIMER_REAL, 0)
