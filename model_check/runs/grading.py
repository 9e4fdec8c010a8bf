"""``check`` of a stage of the lab: its options and its time limit."""

from __future__ import annotations

import time
from dataclasses import replace

from ...spec.lang.errors import UsageError
from ...spec.lang.graded_model import GradedModel
from ..answers.evidence import ReportOnlyDetails
from ..answers.verdict import Unknown, Verdict
from ..explore.search import StopReason
from ..rounds.verdicts import evidence_of_sampling
from ..support.time_limit import Deadline
from .options import Options
from .settings import effort_from_options

__all__ = ["grade_within"]

FIXED = {
    "sizes": "--size", "quorums": "--quorum", "constants": "--const", "network": "--network",
    "restarts": "--restarts", "properties": "--property", "invariants": "--invariant",
    "engine": "--engine", "search": "--search", "depth": "--steps", "max_states": "--max-states",
    "run": "--run", "grow": "--no-grow", "coverage": "--coverage", "checkpoint": "--checkpoint",
    "cluster": "--cluster", "deadlock": "--deadlock", "itf": "--itf",
}  # fmt: skip
"""The options that a grader would ignore."""


def grade_within(model: GradedModel, options: Options, deadline: Deadline) -> Verdict:
    """**Errors** UsageError, SpecError."""
    for name, flag in FIXED.items():
        if getattr(options, name) != getattr(Options(), name):
            raise UsageError(f"{flag} does not apply to a stage of the lab; leave it out")
    start_s = time.monotonic()
    try:
        with deadline.enforce():
            verdict: Verdict = model.grade(options.seed or 0, effort_from_options(options))
    except TimeoutError:
        verdict = Unknown(evidence_of_sampling(model, ReportOnlyDetails(), 0), StopReason.TIME)
    return verdict.with_evidence(replace(verdict.evidence, seconds=time.monotonic() - start_s))
