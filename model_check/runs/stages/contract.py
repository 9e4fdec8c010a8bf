"""The stage of ``check`` that samples runs with the monitors of the contract of consensus."""

from __future__ import annotations

from dataclasses import replace

from ....spec.lang.errors import SpecError
from ...discovery.discover import FoundModel
from ..plans.check import CONTRACT
from ..plans.stage import CannotRun, NotApplicable, Outcome, Passed, Refuted, Turn
from ..settings import effort_from_options
from ..variant_checks.subject import Subject

TO_ACCEPT = 'to accept that, declare the contract `.without("{}")`'


def run_early(subject: Subject, turn: Turn) -> Outcome:
    if not subject.is_compiled:
        return NotApplicable(subject.NOT_CHEAP)
    return subject.take_pass(CONTRACT, turn) or run(subject, turn)


def run(subject: Subject, turn: Turn) -> Outcome:
    if subject.contract is None:
        return NotApplicable("the protocol declares no contract")
    if subject.why_not_grown:
        return NotApplicable(subject.why_not_grown)
    holding = subject.list_expected_to_hold(of_progress=False)
    models = [x for x in holding if x.model.properties is None]
    if not models:
        return NotApplicable("each model selects its properties, or is expected to fail")
    from ...checking.clause_plan import monitor_model, plan_clauses  # noqa: PLC0415  # only with a contract

    models = [x for x in models if x.model.protocol is models[0].model.protocol]
    plan = plan_clauses(models[0].model)
    said = [f"{x} holds, since commands come only from requests" for x in plan.evident]
    if plan.monitored:
        clauses = " and ".join(plan.monitored)
        try:
            found = [replace(x, model=monitor_model(x.model, plan.monitored)) for x in models]
            outcome = _sample(subject, turn, [replace(x, module=x.source) for x in found])
        except SpecError as error:  # the earlier stages have accepted the user's own cluster
            advice = TO_ACCEPT.format(plan.monitored[0])
            return CannotRun(f"the monitor of {clauses} does not fit: {error.message}", advice)
        if not isinstance(outcome, Passed):
            return outcome
        said.insert(0, f"no sampled run breaks {clauses}")
    if said:
        turn.covered.append(f"contract: {'; '.join(said)}")
    for clause, reason in plan.left_out.items():
        return CannotRun(f"no monitor of {clause} fits: {reason}", TO_ACCEPT.format(clause))
    return Passed() if said else NotApplicable("its clauses are dropped")


def _sample(subject: Subject, turn: Turn, models: list[FoundModel]) -> Outcome:
    from ...checking.clause_plan import SHARE_OF_EFFORT  # noqa: PLC0415  # only with a contract
    from ..variant_checks.node_growth import NodeGrowth  # noqa: PLC0415  # only for node code

    given = effort_from_options(subject.options)
    effort = max(given * SHARE_OF_EFFORT, min(given, SHARE_OF_EFFORT))
    options = replace(subject.options, effort=effort, cluster=None)
    growth = NodeGrowth(models, [], options, subject.jobs, subject.keeps_nodes)
    try:
        outcome = growth.sample(turn)
    finally:  # the stage `sampling` has said the same of these instances
        turn.covered.clear()
        turn.warnings.clear()
    if isinstance(outcome, Refuted):
        turn.refute(outcome)
        growth.campaign.shorten_failure()
    return outcome
