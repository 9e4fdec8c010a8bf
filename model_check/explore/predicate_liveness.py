"""The liveness properties of a specification in Python, as obligations for :mod:`.liveness`."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from .fairness import FairnessAssumption
from .graph import Graph, build_state_graph
from .liveness import LivenessObligation
from .ltl_tableau import Always, Atom, Conjunction, Eventually, Ltl
from .search import Path
from .system import LivenessInstance, State, System, SystemWithPredicateLiveness, TemporalOperator

__all__ = ["PredicateLivenessProperties", "index_of_violating_state", "lasso_violates"]

# Atoms are numbered by their position in the result of `evaluate_premise_and_conclusion`.
PREMISE, NOT_CONCLUSION = Atom(0, of_step=False), Atom(1, of_step=False, true=False)
VIOLATIONS: dict[TemporalOperator, Ltl] = {
    TemporalOperator.EVENTUALLY: Always(NOT_CONCLUSION),
    TemporalOperator.LEADS_TO: Eventually(Conjunction((PREMISE, Always(NOT_CONCLUSION)))),
    TemporalOperator.ALWAYS_EVENTUALLY: Eventually(Always(NOT_CONCLUSION)),
    TemporalOperator.EVENTUALLY_ALWAYS: Always(Eventually(NOT_CONCLUSION)),
}


class PredicateLivenessProperties:
    """Implements :class:`.liveness.TemporalProperties`, with fairness given by action names."""

    atoms_are_total = True

    def __init__(
        self, system: SystemWithPredicateLiveness, demands: Sequence[FairnessAssumption]
    ) -> None:
        self.system: System = system
        self._predicates = system
        self._demands = demands

    def obligations(self, name: str) -> Sequence[LivenessObligation]:
        return [
            LivenessObligation(frozenset({VIOLATIONS[each.form]}), each, may_be_vacuous=True)
            for each in self._predicates.liveness_instances(name)
        ]

    def evaluate_atoms(
        self, obligation: LivenessObligation, atoms: Sequence[int], state: State, target: State
    ) -> Sequence[bool]:
        assert isinstance(obligation.subject, LivenessInstance)
        values = self._predicates.evaluate_premise_and_conclusion(obligation.subject, state)
        return [bool(values[atom]) for atom in atoms]

    def build_graph(self, states: Sequence[State], poll: Callable[[], None]) -> Graph:
        return build_state_graph(self.system, states, self._demands, look=lambda _: poll())


def lasso_violates(
    system: SystemWithPredicateLiveness, claim: LivenessInstance, path: Path, loop: int
) -> bool:
    """Whether a lasso violates a liveness property, regardless of fairness.

    Its last step leads back to the state with the number ``loop``.
    """
    truth = [system.evaluate_premise_and_conclusion(claim, state) for state in path.states()]
    conclusions = [conclusion for _, conclusion in truth]
    for_ever = conclusions[loop:]
    match claim.form:
        case TemporalOperator.EVENTUALLY:
            return not any(conclusions)
        case TemporalOperator.LEADS_TO:
            return index_of_violating_state(system, claim, path, loop) is not None
        case TemporalOperator.ALWAYS_EVENTUALLY:
            return not any(for_ever)
        case TemporalOperator.EVENTUALLY_ALWAYS:
            return not all(for_ever)


def index_of_violating_state(
    system: SystemWithPredicateLiveness, claim: LivenessInstance, path: Path, loop: int
) -> int | None:
    """Return the number of the first state of a violating lasso that shows the violation.

    In that state a premise is true whose conclusion never follows, or a predicate is false that
    should stay true. None if no state stands out.
    """
    truth = [system.evaluate_premise_and_conclusion(claim, state) for state in path.states()]
    match claim.form:
        case TemporalOperator.LEADS_TO:
            later = (any(c for _, c in truth[min(i, loop) :]) for i in range(len(truth)))
            found = (i for i, met in enumerate(later) if truth[i][0] and not met)
            return next(found, None)
        case TemporalOperator.EVENTUALLY_ALWAYS:
            return next((i for i in range(loop, len(truth)) if not truth[i][1]), None)
        case TemporalOperator.EVENTUALLY | TemporalOperator.ALWAYS_EVENTUALLY:
            return None
