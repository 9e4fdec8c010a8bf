"""The plan of ``sweep``. Its searches take turns within the first stage."""

from __future__ import annotations

from ...support.time_limit import Deadline
from ..sweep_subject import Sweeping
from . import stage_modules as stages
from .stage import Stage

REPORT_S = 1.5
"""The time that the searches leave for the list of known bugs, but at most a fifth of all."""


def _leave_time_for_report(deadline: Deadline) -> Deadline:
    return deadline.extended(-min(REPORT_S, (deadline.left_s or 0) / 5))


SWEEP: tuple[Stage[Sweeping], ...] = (
    Stage("searches", lambda: stages.portfolio.run, _leave_time_for_report, grace_s=None),
    Stage("unused code", lambda: stages.portfolio.warn_of_unused_code, grace_s=None, always=True),
    Stage(
        "guarantees",
        lambda: stages.portfolio.sweep_guarantees,
        _leave_time_for_report,
        grace_s=None,
        always=True,
        is_optional=True,
    ),
    Stage(
        "known bugs",
        lambda: stages.portfolio.list_known_bugs,
        grace_s=None,
        always=True,
        is_optional=True,
    ),
)
