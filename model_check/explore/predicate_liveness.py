"""The liveness properties of a specification in Python, as obligations for :mod:`.liveness`."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from .fairness import Demand
from .graph import Graph, build_state_graph
from .liveness import Obligation
from .search import Path
from .system import Form, LongRun, PredicateLiveness, State, System
from .temporal import Always, Atom, Both, Eventually, Ltl

__all__ = ["PredicateProperties", "index_of_violating_state", "lasso_violates"]

# Atoms are numbered by their position in the result of `PredicateLiveness.judge`.
PREMISE, NOT_CONCLUSION = Atom(0, of_step=False), Atom(1, of_step=False, true=False)
VIOLATIONS: dict[Form, Ltl] = {
    Form.EVENTUALLY: Always(NOT_CONCLUSION),
    Form.LEADS_TO: Eventually(Both((PREMISE, Always(NOT_CONCLUSION)))),
    Form.ALWAYS_EVENTUALLY: Eventually(Always(NOT_CONCLUSION)),
    Form.EVENTUALLY_ALWAYS: Always(Eventually(NOT_CONCLUSION)),
}


class PredicateProperties:
    """Implements :class:`.liveness.TemporalProperties`, with fairness given by action names."""

    atoms_are_total = True

    def __init__(self, system: PredicateLiveness, demands: Sequence[Demand]) -> None:
        self.system: System = system
        self._predicates = system
        self._demands = demands

    def obligations(self, name: str) -> Sequence[Obligation]:
        return [
            Obligation(frozenset({VIOLATIONS[each.form]}), each, may_be_vacuous=True)
            for each in self._predicates.long_run(name)
        ]

    def evaluate(
        self, obligation: Obligation, atoms: Sequence[int], state: State, target: State
    ) -> Sequence[bool]:
        assert isinstance(obligation.subject, LongRun)
        values = self._predicates.judge(obligation.subject, state)
        return [bool(values[atom]) for atom in atoms]

    def build_graph(self, states: Sequence[State], poll: Callable[[], None]) -> Graph:
        return build_state_graph(self.system, states, self._demands, look=lambda _: poll())


def lasso_violates(system: PredicateLiveness, claim: LongRun, path: Path, loop: int) -> bool:
    """Whether a lasso violates a liveness property, regardless of fairness.

    Its last step leads back to the state with the number ``loop``.
    """
    truth = [system.judge(claim, state) for state in path.states()]
    conclusions = [conclusion for _, conclusion in truth]
    for_ever = conclusions[loop:]
    match claim.form:
        case Form.EVENTUALLY:
            return not any(conclusions)
        case Form.LEADS_TO:
            return index_of_violating_state(system, claim, path, loop) is not None
        case Form.ALWAYS_EVENTUALLY:
            return not any(for_ever)
        case Form.EVENTUALLY_ALWAYS:
            return not all(for_ever)


def index_of_violating_state(
    system: PredicateLiveness, claim: LongRun, path: Path, loop: int
) -> int | None:
    """Return the number of the first state of a violating lasso that shows the violation.

    In that state a premise is true whose conclusion never follows, or a predicate is false that
    should stay true. None if no state stands out.
    """
    truth = [system.judge(claim, state) for state in path.states()]
    match claim.form:
        case Form.LEADS_TO:
            later = (any(c for _, c in truth[min(i, loop) :]) for i in range(len(truth)))
            found = (i for i, met in enumerate(later) if truth[i][0] and not met)
            return next(found, None)
        case Form.EVENTUALLY_ALWAYS:
            return next((i for i in range(loop, len(truth)) if not truth[i][1]), None)
        case Form.EVENTUALLY | Form.ALWAYS_EVENTUALLY:
            return None
