"""The stage that tests on a clock whether node code recovers from random faults."""

from __future__ import annotations

from ..plans.stage import CannotRun, NotApplicable, Outcome, Turn
from ..variant_checks.subject import Subject
from .progress import NO_GOAL, adds_history, choose_recovery, why_not_tested


def run(subject: Subject, turn: Turn) -> Outcome:
    if not subject.is_node_code:
        return NotApplicable("only node code has timers")
    if reason := why_not_tested(subject):
        return NotApplicable(reason)
    if (recovery := choose_recovery(subject)) is None:
        return NotApplicable(NO_GOAL)
    if (base := recovery[1]) is not None and adds_history(subject.models[0].model.protocol, base):
        advice = 'write `PROGRESS = "reply"` in the file, or `PROGRESS = False`'
        return CannotRun("the variant answers calls, of which its base's goal says nothing", advice)
    from ..variant_checks.recovery import check_recovery_on_a_clock  # noqa: PLC0415  # loads the simulator

    return check_recovery_on_a_clock(subject, turn, *recovery)
