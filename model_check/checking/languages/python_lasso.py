"""Explain a liveness counterexample of a model in Python, and confirm it in plain Python."""

from __future__ import annotations

from ....spec.lang.errors import InternalError
from ....spec.lang.model import Model
from ...answers.counterexample import ViolatedProperty, behaviour_from_path
from ...answers.replay import replay
from ...answers.value_formatting import render, render_call
from ...explore.fairness import (
    LassoFairnessStatus,
    fairness_assumptions,
    fairness_statuses_of_lasso,
)
from ...explore.predicate_liveness import index_of_violating_state
from ...explore.search import Finding, Path
from ...explore.system import LivenessInstance, PythonSystem, TemporalOperator
from ...nodes.system import TabulatedSystem

__all__ = ["explain_lasso"]

MOST_REASONS = 12
"""At most this many fairness conditions are explained one by one."""

MOST_CALLS = 4
"""At most this many of the steps that a behaviour need not take are named."""


def explain_lasso(
    model: Model, system: PythonSystem, finding: Finding, claim: ViolatedProperty
) -> ViolatedProperty:
    """Return the property with the reasons why the lasso violates it and is fair."""
    assert finding.path is not None
    assert finding.loop is not None
    assert finding.claim is not None
    chosen = system.liveness_arguments_by_name(finding.claim)
    reasons = []
    if chosen:
        reasons.append("for " + ", ".join(f"{n} = {render(v)}" for n, v in chosen.items()))
    reasons += _describe_violating_state(system, finding.claim, finding.path, finding.loop)
    accounts = fairness_statuses_of_lasso(
        system, fairness_assumptions(model), finding.path, finding.loop
    )
    if not all(account.is_fair for account in accounts):
        raise InternalError(f"the behaviour that breaks {finding.name} is not fair")
    if not isinstance(system, TabulatedSystem):  # whose paths are replayed on live nodes
        _confirm_lasso_in_plain_python(model, system, finding)
    reasons += [_explain_fairness(model, system, account) for account in accounts[:MOST_REASONS]]
    if len(accounts) > MOST_REASONS:
        reasons.append(f"and fair to {len(accounts) - MOST_REASONS} more")
    if finding.loop == len(finding.path.steps):
        calls = dict.fromkeys(
            render_call(t.action, system.arguments_by_name(t).values())
            for t in system.successors(finding.path.last)
            if t.target != finding.path.last
        )
        shown = [*calls][:MOST_CALLS]
        more = f" and {len(calls) - MOST_CALLS} more" if len(calls) > MOST_CALLS else ""
        idle = dict.fromkeys(t.action for t in system.successors(finding.path.last))
        if calls:
            reasons.append(f"no fairness asks for what is enabled: {', '.join(shown)}{more}")
        elif idle:
            reasons.append(f"what is enabled changes nothing: {', '.join(idle)}")
        else:
            reasons.append("nothing is enabled")
    return claim.with_reasons(*reasons)


def _describe_violating_state(
    system: PythonSystem, claim: LivenessInstance, path: Path, loop: int
) -> list[str]:
    """Say in which state of the behaviour the violation shows."""
    number = index_of_violating_state(system, claim, path, loop)
    if number is None:
        return []
    where = f"after step {number}" if number else "in the initial state"
    if claim.form is TemporalOperator.LEADS_TO:
        return [f"its premise is true {where}, and its conclusion never from then on"]
    again = "for ever" if loop == len(path.steps) else "again and again"
    return [f"it is false {where}, {again}"]


def _confirm_lasso_in_plain_python(model: Model, system: PythonSystem, finding: Finding) -> None:
    """Replay a lasso in plain Python, including its fairness.
    **Errors** InternalError when Python disagrees."""
    assert finding.path is not None
    taken = replay(model, behaviour_from_path(system, finding.path, finding.loop))
    if not taken.is_valid or finding.name not in {b.name for b in taken.long_run}:
        raise InternalError(
            f"engines disagree: in plain Python the behaviour that breaks {finding.name} "
            f"{'does not break it' if taken.is_valid else 'is none'}"
        )


def _explain_fairness(model: Model, system: PythonSystem, account: LassoFairnessStatus) -> str:
    """Say how a behaviour meets one fairness condition."""
    number, _ = account.concern
    assumed = tuple(model.fairness)[number]
    arguments = system.arguments_by_name(account.step)
    named = ", ".join(f"{name} = {render(arguments[name])}" for name in assumed.each)
    head = f"fair to {' or '.join(assumed.actions)}{' for ' * bool(named)}{named}"
    if account.taken is not None:
        return f"{head}: taken in step {account.taken}"
    if account.disabled == 0:
        return f"{head}: not enabled in the initial state"
    return f"{head}: not enabled after step {account.disabled}"
