"""The stages of ``sweep``. A sweep is meant to use up its time, so that is no reason to warn."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from ....spec.lang.errors import SpecError
from ...answers.phrases import pluralise
from ...answers.verdict import ExitCode, Violated
from ...frontend.diagnostics import unused_code_warnings
from ...support.supervision import tell_supervisor
from ...support.time_limit import Deadline
from ...sweep.known_bugs import known_bugs_needing_larger_instances
from ...sweep.portfolio import Portfolio
from ...sweep.strategy import SearchAttempt
from ..auxiliary import GuaranteeStatus, guarantee_names, mark_as_auxiliary, violates_only_auxiliary
from ..models import is_shipped_model
from ..plans.stage import NotApplicable, Outcome, Passed, Turn, conclude
from ..sweep_subject import Sweeping, build_portfolio, format_reproduction_command

LATE_S = 0.3
"""Work that does not look at the clock is interrupted this long after its time."""


def run(subject: Sweeping, turn: Turn) -> Outcome:
    _search(swept := subject.result.portfolio, subject, turn)
    subject.result = replace(subject.result, exit_code=swept.exit_code(), failure=swept.failure)
    if swept.failure is not None:
        tell_supervisor(conclusion=(swept.exit_code(), [subject.result.verdict]))
    return conclude(swept.exit_code(), swept, "some instances were not searched completely")


def _search(portfolio: Portfolio, subject: Sweeping, turn: Turn) -> None:
    with suppress(TimeoutError), turn.deadline.enforce(LATE_S):
        portfolio.run(turn.deadline.cap(subject.settings.seconds), subject.announce)


def _time_for_report(subject: Sweeping, turn: Turn) -> Deadline:
    """A sweep with a verdict always gets its whole report."""
    return turn.deadline if subject.result.exit_code is ExitCode.LIMIT else Deadline()


def warn_of_unused_code(subject: Sweeping, turn: Turn) -> Outcome:
    result = subject.result
    with _time_for_report(subject, turn).enforce(LATE_S):
        found = unused_code_warnings.warn_of_unused_code(result.portfolio.grid.model)
        turn.warnings += (x for x in found if x.urgent)
    lines = [result.verdict, *(f"warning: {x.message}" for x in turn.warnings)]
    tell_supervisor(conclusion=(result.exit_code, lines))  # a late report must not cost the verdict
    return Passed()


def list_known_bugs(subject: Sweeping, turn: Turn) -> Outcome:
    if (swept := subject.result.portfolio).failure is not None:
        return NotApplicable("a search has failed")
    with _time_for_report(subject, turn).enforce(LATE_S):
        protocol, covered = swept.grid.model.protocol, swept.verified_models()
        missed = known_bugs_needing_larger_instances(protocol, covered)
    subject.result = replace(subject.result, missed=missed)
    return Passed()


def sweep_guarantees(subject: Sweeping, turn: Turn) -> Outcome:
    """After a violation of an auxiliary property, the guarantees get the rest of the time."""
    failure = subject.result.failure
    if failure is None or is_shipped_model(failure.model) or subject.options.properties:
        return NotApplicable("no variant has failed")
    if not violates_only_auxiliary(failure.model, failure.verdict):
        return NotApplicable("a guarantee has failed")
    status = _search_guarantees(subject, turn, failure)
    verdict = mark_as_auxiliary(failure.origin.model, failure.verdict, status)
    subject.result = replace(subject.result, failure=replace(failure, verdict=verdict))
    return Passed()


def _search_guarantees(subject: Sweeping, turn: Turn, failure: SearchAttempt) -> GuaranteeStatus:
    if not (names := tuple(guarantee_names(failure.model))):
        return GuaranteeStatus.undecided("no guarantee is among the selected properties")
    options = replace(subject.options, properties=names, targets=(failure.origin.identity,))
    try:
        _search(swept := build_portfolio(options, subject.settings), subject, turn)
    except SpecError as error:
        return GuaranteeStatus.undecided(f"the sweep of the guarantees fails: {error.message}")
    if swept.failure is not None and isinstance(verdict := swept.failure.verdict, Violated):
        command = format_reproduction_command(swept.failure, options, subject.settings)
        return GuaranteeStatus.violated(verdict, f"with `{command}`")
    if not (verified := swept.verified_models()):
        return GuaranteeStatus.undecided("no search of the guarantees has finished")
    where = f"{pluralise(len(verified), 'instance')}: {', '.join(names)}"
    return GuaranteeStatus("no guarantee was violated", f"the guarantees still hold in {where}")
