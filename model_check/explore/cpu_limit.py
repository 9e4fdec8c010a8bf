"""A limit on the CPU time of a search, which a busy machine does not shorten."""

from __future__ import annotations

import time

from .search import LimitReached, Report, SearchProgress, StopReason

LOOK_S = 0.01
"""The CPU clock is read no more often, since that takes a system call."""


class CpuLimit:
    """A report of progress that stops its search after ``seconds``."""

    def __init__(self, seconds: float, report: Report | None = None) -> None:
        self._until_s, self._report = time.process_time() + seconds, report
        self._next_look_s = 0.0
        self.is_reached = False

    def __call__(self, progress: SearchProgress) -> None:
        if self._report is not None:
            self._report(progress)
        is_begun = progress.states or progress.work  # a reduced search may not finish one state
        if not is_begun or time.monotonic() < self._next_look_s:
            return
        if time.process_time() >= self._until_s:
            self.is_reached = True
            raise LimitReached(StopReason.TIME)
        self._next_look_s = time.monotonic() + LOOK_S
