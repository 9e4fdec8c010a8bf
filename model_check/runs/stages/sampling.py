"""The stage that samples long runs of node code, beyond the bounds of its models."""

from __future__ import annotations

from ...answers.verdict import ExitCode, headline
from ..plans.names import SAMPLING, WRITTEN
from ..plans.stage import NotApplicable, Outcome, Passed, Refuted, Turn
from ..variant_checks.subject import Subject


def run(subject: Subject, turn: Turn) -> Outcome:
    """After the first samples, which find most bugs, the written models get a short turn."""
    if not subject.is_node_code:
        return NotApplicable("only node code is sampled by rounds")
    if subject.why_not_grown:
        return NotApplicable(subject.why_not_grown)

    def give_short_turn() -> bool:
        subject.early_violation = subject.give_short_turn(turn.deadline)
        return subject.early_violation is not None

    outcome = subject.growth.sample(turn, give_short_turn)
    return (
        NotApplicable("a written model has failed")
        if subject.early_violation is not None
        else outcome
    )


def report_short_turn(subject: Subject, turn: Turn) -> Outcome:
    """End the plan early if a written model has failed. Its own stage reports the run."""
    if (verdict := subject.early_violation) is None:
        return NotApplicable("no written model has failed so far")
    return Refuted(ExitCode.SAFETY, summary=f"{headline(verdict)} in `{verdict.evidence.model}`")


def shorten(subject: Subject, turn: Turn) -> Outcome:
    """Shorten the failing run. If this is stopped, the run is reported as short as it is then."""
    sampled, written = turn.earlier[SAMPLING], turn.earlier[WRITTEN]
    if not isinstance(sampled, Refuted):
        return NotApplicable("no sampled run has failed")
    if isinstance(written, Refuted) and sampled.code in written.replaces:
        return NotApplicable("a written model has a shorter run")
    subject.growth.campaign.shorten_failure()
    return Passed()
