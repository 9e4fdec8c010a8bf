"""Explain a liveness counterexample of a TLA+ model: its false conjunct, and what is stuck."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress

from ....spec.lang.errors import SpecError
from ...explore.search import Finding
from ...tla import syntax as s
from ...tla.evaluate.levels import NEXT
from ...tla.model.loading import Fairness, Formula
from ...tla.system import TlaState, TlaSystem, as_tla_state

__all__ = ["explain_tla_lasso"]

MOST_NAMED = 6
"""At most this many actions are named in a line, and this many stuck ones are explained."""


def explain_tla_lasso(system: TlaSystem, finding: Finding) -> Iterator[str]:
    """Yield the reasons why a lasso violates its property and is fair."""
    assert finding.path is not None
    assert finding.loop is not None
    parts = system.parts[finding.name]
    if len(parts.long_run) > 1 and finding.obligation is not None:
        yield f"its false conjunct is {parts.long_run_names[finding.obligation]}"
    states = [as_tla_state(x) for x in finding.path.states()]
    cycle = states[finding.loop : -1] or states[finding.loop :]
    conditions, others = system.fairness
    if not conditions and not others:
        yield (
            "no fairness is assumed, so a behaviour may stop anywhere; "
            "use a SPECIFICATION with WF_vars(...)"
        )
    if system.reevaluates or system.machine.x.impure:  # a further evaluation could differ
        return
    with suppress(SpecError):  # of a formula that the search has not evaluated
        stuck = (_explain_if_stuck(system, x, cycle) for x in conditions)
        yield from [*dict.fromkeys(filter(None, stuck))][:MOST_NAMED]
        if finding.loop == len(finding.path.steps):
            last = states[-1]
            names = [*dict.fromkeys(x.action for x in system.successors(last) if x.target != last)]
            more = f" and {len(names) - MOST_NAMED} more" * (len(names) > MOST_NAMED)
            if names:
                shown = ", ".join(names[:MOST_NAMED])
                yield f"enabled, but not required by any fairness condition: {shown}{more}"


def _explain_if_stuck(system: TlaSystem, fair: Fairness, cycle: Sequence[TlaState]) -> str:
    """Name a fair action that no state of the cycle enables, and a guard that is false in all."""
    action = system.machine.compile_fair_action(fair)
    if any(any(True for _ in system.run_formula(action, x.level, x.values)) for x in cycle):
        return ""
    said = f"{system.reader.describe(fair.action, fair.scope)} is never enabled"
    for guard in _list_guards(system, (fair.action, fair.scope)):
        holds = system.machine.compile_formula_to_function(guard, steps=False)
        if not any(system.run_formula(holds, x.level, x.values) is True for x in cycle):
            return f"{said}: line {guard[0].at.line}, {system.reader.describe(*guard)}"
    return said


def _list_guards(system: TlaSystem, action: Formula) -> Iterator[Formula]:
    """Yield the conjuncts of an action that have no primes."""
    e, scope = action
    if not system.reader.levels.level_of(e, scope) & NEXT:
        yield action
    elif isinstance(e, s.Apply) and e.name == "/\\":
        for conjunct in e.args:
            yield from _list_guards(system, (conjunct, scope))
    elif (opened := system.reader.unfold_definition(e, scope)) is not None:
        yield from _list_guards(system, opened)
