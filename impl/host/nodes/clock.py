"""The clock of a running node."""

from __future__ import annotations

import time

from ..system_clock import choose_clock

__all__ = ["Clock", "read_clock_ms"]


def read_clock_ms() -> int:
    """Read a clock that is never set, and that runs while the machine sleeps."""
    return time.clock_gettime_ns(choose_clock()) // 10**6


class Clock:
    """Divides the time since a node's start among its steps. ``elapsed_ms`` is the last step's."""

    def __init__(self) -> None:
        self._counted_ms, self.elapsed_ms = read_clock_ms(), 0

    def read(self) -> int:
        """Return the milliseconds since the last step."""
        return read_clock_ms() - self._counted_ms

    def advance(self, elapsed_ms: int) -> None:
        """Count a reading, once its step is taken."""
        self._counted_ms += elapsed_ms
        self.elapsed_ms = elapsed_ms
