"""The plan of ``sweep``. Its searches take turns within the first stage."""

from __future__ import annotations

from ...support.time_limit import Deadline
from .stage import Stage, in_file

REPORT_S = 1.5
"""The time that the searches leave for the list of known bugs, but at most a fifth of all."""


def _leave_time_for_report(deadline: Deadline) -> Deadline:
    return deadline.extended(-min(REPORT_S, (deadline.left_s or 0) / 5))


SWEEP = (
    Stage("searches", in_file("portfolio"), _leave_time_for_report, grace_s=None),
    Stage("unused code", in_file("portfolio", "warn_of_unused_code"), grace_s=None, always=True),
    Stage(
        "guarantees",
        in_file("portfolio", "sweep_guarantees"),
        _leave_time_for_report,
        grace_s=None,
        always=True,
        is_optional=True,
    ),
    Stage(
        "known bugs",
        in_file("portfolio", "list_known_bugs"),
        grace_s=None,
        always=True,
        is_optional=True,
    ),
)
