"""A reduced search that gives up after some work, at the same point on every machine."""

from __future__ import annotations

from ..explore.search import LimitReached, SearchProgress, StopReason
from .search import ReducedSearch

__all__ = ["BriefSearch"]


class BriefSearch(ReducedSearch):
    """``most_work`` is in units of about a microsecond; None means no limit."""

    most_work: float | None = None

    def report_progress(self) -> None:
        if self.most_work is not None and self._work() > self.most_work:
            raise LimitReached(StopReason.STATES)
        super().report_progress()

    def describe_progress(self) -> SearchProgress:
        progress = super().describe_progress()
        progress.work = self._work()
        return progress
