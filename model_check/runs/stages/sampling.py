"""The stage that samples long runs of node code, beyond the bounds of its models."""

from __future__ import annotations

from ..plans.check import SAMPLING, WRITTEN
from ..plans.stage import NotApplicable, Outcome, Passed, Refuted, Turn
from ..variant_checks.subject import Subject


def run(subject: Subject, turn: Turn) -> Outcome:
    if not subject.is_node_code:
        return NotApplicable("only node code is sampled by rounds")
    if subject.why_not_grown:
        return NotApplicable(subject.why_not_grown)
    return subject.growth.sample(turn)


def shorten(subject: Subject, turn: Turn) -> Outcome:
    """Shorten the failing run. If this is stopped, the run is reported as short as it is then."""
    sampled, written = turn.earlier[SAMPLING], turn.earlier[WRITTEN]
    if not isinstance(sampled, Refuted):
        return NotApplicable("no sampled run has failed")
    if isinstance(written, Refuted) and sampled.code in written.replaces:
        return NotApplicable("a written model has a shorter run")
    subject.growth.campaign.shorten_failure()
    return Passed()
