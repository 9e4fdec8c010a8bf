"""A limit on the CPU time of a search, which a busy machine does not shorten."""

from __future__ import annotations

import time

from .search import LimitReached, Report, SearchProgress, StopReason


class CpuLimit:
    """A report of progress that stops its search after ``seconds``."""

    def __init__(self, seconds: float, report: Report | None = None) -> None:
        self._until_s, self._report = time.process_time() + seconds, report
        self.is_reached = False

    def __call__(self, progress: SearchProgress) -> None:
        if self._report is not None:
            self._report(progress)
        if progress.states and time.process_time() >= self._until_s:
            self.is_reached = True
            raise LimitReached(StopReason.TIME)
