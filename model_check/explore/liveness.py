"""Check liveness properties of either language on the graph of all reachable states.

A language turns each property into obligations: LTL formulas that describe a violation. An
obligation fails if a fair behaviour satisfies its formulas. As in TLA, a behaviour may stop in any
state where no fairness condition requires a step, and then stutters there for ever.

In general the search runs on the product with the formula's automaton (:mod:`.ltl_product`). For
the four common shapes below, the product only marks states, so it runs on the state graph itself.

| property | violation | a fair behaviour that |
|---|---|---|
| ``<>P`` | ``[]~P`` | never satisfies P, from an initial state on |
| ``P ~> Q`` | ``<>(P and []~Q)`` | never satisfies Q, from a reachable state with P on |
| ``[]<>P`` | ``<>[]~P`` | never satisfies P, from some reachable state on |
| ``<>[]P`` | ``[]<>~P`` | violates P infinitely often |
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple, Protocol

from ...spec.lang.errors import InternalError, SpecError
from .graph import Graph
from .lasso import Lasso, Length, find_lasso
from .ltl_product import find_accepted_lasso
from .ltl_tableau import Always, Atom, Conjunction, Eventually, Ltl
from .property_checks import PropertyKind
from .search import (
    Exploration,
    Finding,
    LimitReached,
    Limits,
    NativeLivenessCheck,
    Path,
    RuntimeErrorFound,
    SearchContext,
    StopReason,
    path_through_states,
)
from .system import LivenessInstance, State, System, TemporalOperator

__all__ = [
    "LivenessObligation",
    "TemporalProperties",
    "check_liveness",
    "find_simple_violation",
    "record_liveness_findings",
]

POLL_EVERY_STATES = 1024


class LivenessObligation(NamedTuple):
    """One conjunct of a liveness property, as the formulas that a violating behaviour satisfies.

    ``subject`` identifies it to its language and to native code. With ``may_be_vacuous``, the
    property is reported as vacuous if the premises of its obligations are true in no state.
    """

    violation: frozenset[Ltl]
    subject: LivenessInstance | frozenset[Ltl]
    may_be_vacuous: bool = False


class TemporalProperties(Protocol):
    """The liveness properties and the fairness conditions of one model."""

    system: System

    atoms_are_total: bool
    """Whether an atom must have a value in every state, as it must in the last three shapes
    above. Otherwise it needs one only where the formula depends on it."""

    def obligations(self, name: str) -> Sequence[LivenessObligation]:
        """Return the obligations of the property with this name."""
        ...

    def evaluate_atoms(
        self, obligation: LivenessObligation, atoms: Sequence[int], state: State, target: State
    ) -> Sequence[bool]:
        """Evaluate atoms, given by number, in ``state`` or on the step to ``target``."""
        ...

    def build_graph(self, states: Sequence[State], poll: Callable[[], None]) -> Graph:
        """Return the graph of these states, with the fairness conditions marked."""
        ...


def check_liveness(
    properties: TemporalProperties,
    names: Sequence[str],
    found: Exploration,
    context: SearchContext | Limits,
    *,
    sift: NativeLivenessCheck | None = None,
    expected: Length | None = None,
) -> None:
    """Check the named liveness properties, and add the results to ``found``.

    **In** an exploration without symmetry reduction. A violation that is found in only some states
    is real, because enabledness is computed from all steps. If none is found under a constraint
    that excluded something, the result is incomplete. For ``expected``, see :func:`.find_lasso`.

    **Errors** RuntimeErrorFound when the specification has a run-time error.
    """
    checker = _LivenessChecker(properties, found.expanded, sift, expected)
    record_liveness_findings(checker.check_property, names, found, SearchContext.of(context))
    found.vacuous = (*found.vacuous, *checker.vacuous)


def record_liveness_findings(
    check_property: Callable[[str, Callable[[], None]], Finding | None],
    names: Sequence[str],
    found: Exploration,
    context: SearchContext,
    *,
    is_cut: bool = True,
) -> None:
    """Check each property, which is given a function to poll, and note the results in ``found``.
    With ``is_cut``, a constraint that excluded something leaves the properties undecided."""
    start_s = time.monotonic() - found.seconds

    def poll() -> None:
        found.seconds = time.monotonic() - start_s
        if context.report is not None:
            context.report(found.as_progress())
        if context.deadline.left_s == 0:
            raise LimitReached(StopReason.TIME)

    try:
        for name in names:
            finding = check_property(name, poll)
            if finding is not None:
                found.findings.append(finding)
                if not context.keep_going:
                    break
        if is_cut and (found.outside or found.cut):
            found.leave_liveness_undecided(names, StopReason.CONSTRAINT)
    except LimitReached as stop:
        found.stopped, found.stopped_by = stop.why, stop.by
    except KeyboardInterrupt:
        found.stopped = StopReason.INTERRUPTED
    except MemoryError:
        found.stopped = StopReason.MEMORY
    found.long_run = found.stopped in (None, StopReason.CONSTRAINT) or bool(found.findings)
    found.seconds = time.monotonic() - start_s


def find_simple_violation(
    graph: Graph,
    form: TemporalOperator,
    bad: bytearray,
    premise: bytearray | None = None,
    expected: Length | None = None,
) -> Lasso | None:
    """Find a violation of a common shape; ``bad`` marks where the conclusion is false."""
    match form:
        case TemporalOperator.EVENTUALLY:
            return find_lasso(graph, [v for v in graph.initial if bad[v]], bad, expected=expected)
        case TemporalOperator.LEADS_TO | TemporalOperator.ALWAYS_EVENTUALLY:
            sources = (v for v, marked in enumerate(premise or bad) if marked and bad[v])
            return find_lasso(graph, sources, bad, expected=expected)
        case TemporalOperator.EVENTUALLY_ALWAYS:
            anywhere = bytearray(b"\x01") * len(graph)
            return find_lasso(graph, graph.initial, anywhere, bad, expected=expected)


class _SimpleLivenessPattern(NamedTuple):
    """A violation from the table above: ``atoms`` are ``~P``, or ``~Q`` and the premise ``P``."""

    form: TemporalOperator
    atoms: tuple[Atom, ...]


def _match_simple_pattern(violation: frozenset[Ltl]) -> _SimpleLivenessPattern | None:
    match tuple(violation):
        case (Always(Atom(of_step=False) as bad),):
            return _SimpleLivenessPattern(TemporalOperator.EVENTUALLY, (bad,))
        case (
            Eventually(Conjunction((Atom(of_step=False) as p, Always(Atom(of_step=False) as bad)))),
        ):
            return _SimpleLivenessPattern(TemporalOperator.LEADS_TO, (bad, p))
        case (Eventually(Always(Atom(of_step=False) as bad)),):
            return _SimpleLivenessPattern(TemporalOperator.ALWAYS_EVENTUALLY, (bad,))
        case (Always(Eventually(Atom(of_step=False) as bad)),):
            return _SimpleLivenessPattern(TemporalOperator.EVENTUALLY_ALWAYS, (bad,))
        case _:
            return None


class _LivenessChecker:
    def __init__(
        self,
        properties: TemporalProperties,
        states: Sequence[State],
        sift: NativeLivenessCheck | None,
        expected: Length | None,
    ) -> None:
        self.properties = properties
        self.states = self._candidates = states
        self.vacuous: list[str] = []
        self.poll: Callable[[], None] = lambda: None
        self._sift, self._expected = sift, expected
        self._premise_seen = False
        self._graph: Graph | None = None

    @property
    def graph(self) -> Graph:
        """The graph of ``states``, built on first use."""
        if self._graph is None:
            self._graph = self.properties.build_graph(self.states, self.poll)
        return self._graph

    def check_property(self, name: str, poll: Callable[[], None]) -> Finding | None:
        """Return a behaviour that violates one of the property's obligations, or None."""
        self._premise_seen, self.poll = False, poll
        for number, obligation in enumerate(self.properties.obligations(name)):
            self._premise_seen |= not obligation.may_be_vacuous
            for states in self.candidate_state_sets_for_violation(name, obligation):
                if states is not self._candidates:  # native code decodes a state at each access
                    self._candidates, self.states, self._graph = states, list(states), None
                lasso = self.find_violation(obligation)
                if lasso is not None and (path := self.path_through([*lasso.path, *lasso.cycle])):
                    subject = obligation.subject
                    claim = subject if isinstance(subject, LivenessInstance) else None
                    loop = len(lasso.path) - 1
                    return Finding(PropertyKind.LIVENESS, name, path, loop, claim, None, number)
        if not self._premise_seen:
            self.vacuous.append(name)
        return None

    def candidate_state_sets_for_violation(
        self, name: str, obligation: LivenessObligation
    ) -> Iterator[Sequence[State]]:
        """Yield the sets of states to search for a violation, until the caller finds one."""
        if (sift := self._sift) is None:
            yield self.states
            return
        suspects = sift(obligation.subject, self.poll)
        self._premise_seen |= suspects.spoken
        if not suspects.states:
            return
        yield suspects.states
        if suspects.otherwise is None:
            raise InternalError(f"engines disagree: only native code finds {name} violated")
        if suspects.otherwise is not suspects.states:
            yield suspects.otherwise

    def find_violation(self, obligation: LivenessObligation) -> Lasso | None:
        shape = _match_simple_pattern(obligation.violation)
        if shape is not None:
            try:
                marks = self.mark_states_satisfying_atoms(obligation, shape.atoms)
            except RuntimeErrorFound:
                if self.properties.atoms_are_total or shape.form is not TemporalOperator.EVENTUALLY:
                    raise
            else:
                bad, premise = marks[0], marks[1] if len(marks) > 1 else None
                self._premise_seen |= premise is None or any(premise)
                return find_simple_violation(self.graph, shape.form, bad, premise, self._expected)
        states = self.states

        def evaluate(atom: int, v: int, w: int) -> bool:
            try:
                return self.properties.evaluate_atoms(obligation, (atom,), states[v], states[w])[0]
            except SpecError as error:
                raise RuntimeErrorFound(error, self.path_through(self.graph.path_to(v))) from error

        return find_accepted_lasso(self.graph, obligation.violation, evaluate, self.poll)

    def mark_states_satisfying_atoms(
        self, obligation: LivenessObligation, atoms: Sequence[Atom]
    ) -> list[bytearray]:
        """Return, for each atom, one byte per state that is 1 where the atom holds.

        **Errors** RuntimeErrorFound, LimitReached.
        """
        numbers, evaluate = [atom.number for atom in atoms], self.properties.evaluate_atoms
        values = bytearray()
        for v, state in enumerate(self.states):
            if v % POLL_EVERY_STATES == 0:
                self.poll()
            try:
                values.extend(evaluate(obligation, numbers, state, state))
            except SpecError as error:
                raise RuntimeErrorFound(error, self.path_through(self.graph.path_to(v))) from error
        columns = [values[i :: len(atoms)] for i in range(len(atoms))]
        return [c if a.true else c.translate(_NEGATE) for a, c in zip(atoms, columns, strict=True)]

    def path_through(self, numbers: Sequence[int]) -> Path | None:
        """Return a behaviour through the states with these numbers, or through states with the
        same keys. None if the keys have joined steps that no behaviour takes in sequence."""
        system = self.properties.system
        first, *rest = (self.states[v] for v in numbers)
        if system.key is None:
            return path_through_states(system, [first, *rest])
        paths = {first: Path(first)}
        for state, wanted in zip(rest, map(system.key, rest), strict=True):
            paths = {
                step.target: path.extended_by(step)
                for path in paths.values()
                for step in system.successors(path.last)
                if step.target == state or system.key(step.target) == wanted
            }
        return next(iter(paths.values()), None)


_NEGATE = bytes([1, 0]) + bytes(254)
