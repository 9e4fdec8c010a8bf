"""The clock on which leases and timers rely."""

from __future__ import annotations

import sys
import time

__all__ = ["choose_clock"]


def choose_clock() -> int:
    """Return a clock that never steps back, and that runs while the machine sleeps.

    On macOS, CLOCK_MONOTONIC is derived from the time of day and can step back (erlang/otp#5825).
    No clock is certain to run while a virtual machine is paused.
    """
    name = "CLOCK_MONOTONIC_RAW" if sys.platform == "darwin" else "CLOCK_BOOTTIME"
    return getattr(time, name, time.CLOCK_MONOTONIC)
