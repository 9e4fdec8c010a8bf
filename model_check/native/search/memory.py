"""How much memory a search may use, and how much it has used. **Units** bytes."""

from __future__ import annotations

import os

from ...explore.search import Exploration, Report, Stopped, Why

__all__ = [
    "Budget",
    "claim_for_long_run",
    "machine_bytes",
    "peak_bytes",
    "process_bytes",
    "watching_long_run",
]

SPARE = 0.04
"""The part of a limit that is kept for what is not counted: what Python itself asks for."""
INSTEAD = "a smaller model, or other claims with --property"


def machine_bytes() -> int:
    """How much memory the machine has; what is larger is not even asked for."""
    try:
        return os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    except (AttributeError, ValueError, OSError):  # not known on this system
        return 1 << 62


def process_bytes() -> int:
    """How much memory this process has now; a guess where the system does not say it."""
    try:
        with open("/proc/self/statm", encoding="ascii") as file:
            return int(file.read().split()[1]) * os.sysconf("SC_PAGE_SIZE")
    except (AttributeError, ValueError, OSError):
        return 100 << 20


def peak_bytes() -> int:
    """The most that this process has ever had; 0 where the system does not say it."""
    try:
        with open("/proc/self/status", "rb") as file:
            return int(file.read().partition(b"VmHWM:")[2].split()[0]) << 10
    except (IndexError, ValueError, OSError):
        return 0


class Budget:
    """Memory for a search, with all that the process had before it."""

    def __init__(self, limit: int | None) -> None:
        self.base = process_bytes()
        self.limit = int((machine_bytes() if limit is None else limit) * (1 - SPARE))
        self.peak = self._besides = self.base

    def left(self, used: int) -> int:
        """What may still be asked for when the search itself uses so much."""
        return self.limit - self.base - used

    def measure(self, used: int) -> None:
        """Learn anew what the process has besides the search, which has used so much."""
        self._besides = process_bytes() - used

    def given_back(self, used: int) -> None:
        """So much of what the process had before is about to be free."""
        self.base, self._besides = max(0, self.base - used), max(0, self._besides - used)

    def note(self, used: int) -> None:
        """Remember how much was used at most."""
        self.peak = max(self.peak, self._besides + used)


def claim_for_long_run(needed: int, limit: int | None) -> None:
    """**Errors** Stopped, with a limit that would do, unless there is room for so much more."""
    budget = Budget(limit)
    if budget.left(needed) < 0:
        enough = int((budget.base + needed) / (1 - 2 * SPARE)) // (10 << 20) * 10 + 10
        more = f"a machine with {enough:,} MiB" if limit is None else f"--memory {enough}MiB"
        raise Stopped(Why.MEMORY, f"for the long run; try {more}, {INSTEAD}")


def watching_long_run(limit: int | None, report: Report | None) -> Report:
    """A report that also notes the peak, and raises Stopped at the limit."""

    def watch(found: Exploration) -> None:
        now = process_bytes()
        found.memory_bytes = max(found.memory_bytes, now)
        if limit is not None and now > limit * (1 - SPARE):
            raise Stopped(Why.MEMORY, f"for the long run; try more --memory, {INSTEAD}")
        if report is not None:
            report(found)

    return watch
