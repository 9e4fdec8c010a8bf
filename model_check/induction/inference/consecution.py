"""Find counterexamples to induction (CTIs) in one instance, with incremental SAT solvers.

The steps of an action share one next state, chosen by selector inputs. So the weakest precondition
of each atom is built once for an action, whatever lemmas it occurs in.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import field
from functools import reduce
from itertools import groupby
from operator import or_

from ....spec.lang.classes import dataclass
from ...backends.circuit.circuit import FALSE, Literal, at_most_one_clauses
from ...backends.circuit.solver import SatAnswer, SatSolver
from .bit_parallel import evaluator_of_state
from .instance_encoding import DEFINED, EncodedInstance, EncodedStep
from .lemma import Claim
from .predicates import Predicate
from .substitution import InputDependencyFinder, Substitution
from .work import PROPAGATIONS, SAT_QUERY

__all__ = ["ConsecutionChecker", "Counterexample"]

PRESENTING_CONFLICTS = 20_000
"""The limit for a query whose answer is only shown."""


@dataclass(frozen=True, slots=True)
class Counterexample:
    """A counterexample to induction: a step that violates a claim, with the inputs of the circuit
    that are true before and after it. ``step`` is None if the claim is false before any step."""

    instance: EncodedInstance
    claim: Claim
    step: EncodedStep | None
    before: Mapping[int, int]
    after: Mapping[int, int]

    @property
    def is_initial(self) -> bool:
        """Whether the step creates an initial state."""
        return self.step is not None and self.step.action is self.instance.spec.init


class _Transition:
    """The steps of one action, by their selectors. ``taken`` says that one is selected."""

    def __init__(
        self,
        instance: EncodedInstance,
        steps: Sequence[EncodedStep],
        supports: InputDependencyFinder,
    ) -> None:
        c = instance.circuit
        self.name, self.is_initial = steps[0].action.name, steps[0].action is instance.spec.init
        self.steps = {c.new_input(): x for x in steps}
        self.taken = c.or_all(self.steps)
        self.clauses = at_most_one_clauses(c, list(self.steps))
        self.clauses += [[x ^ 1, step.enabled] for x, step in self.steps.items()]
        writers: dict[int, dict[Literal, list[Literal]]] = {}
        for selector, step in self.steps.items():
            for x, new in step.changes.items():
                writers.setdefault(x, {}).setdefault(new, []).append(selector)
        self.changes: dict[int, Literal] = {}
        for x, values in writers.items():
            value = 2 * x
            for new, selectors in values.items():
                value = (
                    new if len(selectors) == len(steps) else c.ite(c.or_all(selectors), new, value)
                )
            self.changes[x] = value
        self.substitution = Substitution(supports, self.changes)


@dataclass(slots=True)
class _Query:
    """Whether an action can violate a claim. ``core`` has hypotheses under which it cannot (an
    unsat core), once those are known.

    If the solver has given up, the query ``is_assumed`` to have no answer, and ``core`` has the
    lemmas that exclude its ``earlier`` counterexamples.
    """

    transition: _Transition | None
    violation: Literal | None = None
    core: frozenset[Claim] | None = None
    is_assumed: bool = False
    earlier: list[Mapping[int, int]] = field(default_factory=list)


class ConsecutionChecker:
    """Checks the initiation and consecution of claims in one instance.

    ``proved`` has the hypotheses of the obligations that the prover has already discharged. A
    solver finds a counterexample much sooner than it shows that there is none, so a query with more
    than ``conflict_limit`` conflicts is left to the prover.
    """

    def __init__(self, instance: EncodedInstance, proved: Mapping[str, frozenset[Claim]]) -> None:
        self.instance, self._proved = instance, proved
        self.conflict_limit: int | None = None
        self._supports = InputDependencyFinder(instance.circuit)
        steps = filter(instance.is_canonical, (*instance.initial_steps, *instance.steps))
        self._transitions = [
            _Transition(instance, list(group), self._supports)
            for _, group in groupby(steps, lambda x: id(x.action))
        ]
        self._queries: dict[Claim, list[_Query]] = {}
        self._reads: dict[Predicate, int] = {}
        self._solvers: dict[_Transition | None, tuple[SatSolver, set[Claim]]] = {}

    def _encode_violation(self, claim: Claim, t: _Transition | None) -> Literal:
        """Encode that a transition violates a claim, which holds before it."""
        instance, (held, second) = self.instance, self.instance.step_invariants
        if t is None:
            errors = instance.invariant_errors
            goals = [errors[x] for x in instance.conditions.goals if x in errors]
            return instance.circuit.or_all([instance.error, *goals])
        if isinstance(claim, str) and claim in held:
            values = {
                y: t.changes.get(x, 2 * x) for y, x in zip(second, instance.inputs, strict=True)
            }
            return (
                FALSE
                if t.is_initial
                else Substitution(self._supports, values).apply(held[claim]) ^ 1
            )
        whole = instance.encode_invariant_holds(claim)
        if t.is_initial:
            return t.substitution.apply(whole) ^ 1
        work, touched = [whole], []
        while work:
            if self._supports.input_dependencies_of(x := work.pop()) & t.substitution.support:
                if not x & 1 and (parts := instance.circuit.gate_inputs(x)):
                    work += parts
                else:
                    touched.append(t.substitution.apply(x))
        return instance.circuit.and_all(touched) ^ 1

    def _encode_hypothesis(self, hypothesis: Claim, claim: Claim) -> Literal:
        """As in the prover, an invariant cannot be used to show that it is defined."""
        holds = self.instance.encode_invariant_holds(hypothesis)
        if claim != DEFINED or hypothesis not in self.instance.conditions.goals:
            return holds
        return self.instance.circuit.or_(holds, self.instance.invariant_errors[hypothesis])

    def _solver_for(self, t: _Transition | None, hypotheses: set[Claim]) -> SatSolver:
        """Return the solver of a transition; a new one once most of its clauses are obsolete."""
        if t not in self._solvers or len(self._solvers[t][1]) > 2 * len(hypotheses) + 20:
            solver = self.instance.make_solver(self.instance.admissible)
            solver.add_clauses([*t.clauses, [t.taken]] if t else [])
            self._solvers[t] = solver, set()
        self._solvers[t][1].update(hypotheses)
        return self._solvers[t][0]

    def find_counterexample(
        self,
        claim: Claim,
        hypotheses: Mapping[Claim, object],
        *,
        only_using: Claim | None = None,
    ) -> Counterexample | None:
        """Return a counterexample to the initiation or the consecution of a claim, if there is any.
        An action is not checked again while the hypotheses that sufficed for it remain."""
        if claim not in self._queries:
            self._queries[claim] = (
                [_Query(None)] if claim == DEFINED else list(map(_Query, self._transitions))
            )
            for query in self._queries[claim] if isinstance(claim, str) else ():
                name = f"{query.transition.name}/{claim}" if query.transition else DEFINED
                query.core = self._proved.get(name)
        for query in self._queries[claim]:
            if query.core is not None and hypotheses.keys() >= query.core:
                continue
            if only_using is not None and only_using not in (query.core or ()):
                continue
            t = query.transition
            if query.violation is None:
                query.violation = self._encode_violation(claim, t)
            if query.violation == FALSE:
                query.core = frozenset()
                continue
            own = [claim] if claim in hypotheses else []
            assumed = [] if t and t.is_initial else [*own, *hypotheses, *own]
            given = {self._encode_hypothesis(x, claim): x for x in assumed}
            solver = self._solver_for(t, set(assumed))
            answer = self._solve(solver, query.violation, *given)
            if answer is SatAnswer.SATISFIABLE:
                found = self._read_counterexample(claim, t, solver)
                query.earlier.append(found.before)
                return found
            query.is_assumed = answer is SatAnswer.UNKNOWN
            used = (
                self._first_false(given, query.earlier) if query.is_assumed else solver.unsat_core()
            )
            query.core = frozenset(x for literal, x in given.items() if literal in used)
        return None

    def find_minimal(
        self, claim: Claim, action: str, hypotheses: Collection[Claim], required: Sequence[Literal]
    ) -> Counterexample | None:
        """Return a counterexample to one obligation in which some literals hold, and no fact can be
        left out."""
        t = next((x for x in self._transitions if x.name == action), None)
        if action and t is None:
            return None
        assumed = () if t and t.is_initial else hypotheses
        solver = self._solver_for(t, set(assumed))
        given = [self._encode_violation(claim, t), *required]
        given += [self._encode_hypothesis(x, claim) for x in assumed]
        solver.conflict_limit = PRESENTING_CONFLICTS
        if solver.solve(*given) is not SatAnswer.SATISFIABLE:
            return None
        found = self._read_counterexample(claim, t, solver)
        facts = [x for x in self.instance.inputs if x not in self.instance.parameter_inputs]
        for x in (x for x in facts if x in found.before):
            absent = [2 * y + 1 for y in facts if y == x or y not in found.before]
            if solver.solve(*given, *absent) is SatAnswer.SATISFIABLE:
                found = self._read_counterexample(claim, t, solver)
        return found

    def violated_hypotheses(
        self, claim: Claim, action: str, assumed: Sequence[Claim], others: Sequence[Claim]
    ) -> Iterator[Claim] | None:
        """Look for a counterexample to one obligation under some hypotheses, without remembering
        the answer. Return those of the ``others`` that exclude it; None if none is found."""
        for query in self._queries.get(claim, ()):
            t = query.transition
            if action == (t.name if t else "") and query.violation not in (None, FALSE):
                if query.core is not None and not query.is_assumed and query.core <= {*assumed}:
                    return None
                given = [self._encode_hypothesis(x, claim) for x in assumed]
                solver = self._solver_for(t, {*assumed, *others})
                if self._solve(solver, query.violation, *given, haste=4) is SatAnswer.SATISFIABLE:
                    state = {x: 1 for x in self.instance.inputs if solver.is_true(2 * x)}
                    is_true = evaluator_of_state(self.instance.circuit, state)
                    return (x for x in others if not is_true(self._encode_hypothesis(x, claim)))
        return None

    def _first_false(
        self, literals: Collection[Literal], states: Sequence[Mapping[int, int]]
    ) -> frozenset[Literal]:
        truths = (evaluator_of_state(self.instance.circuit, x) for x in states)
        return frozenset(next((x for x in literals if not is_true(x)), FALSE) for is_true in truths)

    def insist(self) -> bool:
        """Give up less easily from now on, and return whether that may change an answer."""
        assumed = [x for queries in self._queries.values() for x in queries if x.is_assumed]
        for query in assumed:
            query.core, query.is_assumed = None, False
        self.conflict_limit = None
        return bool(assumed)

    def _solve(self, solver: SatSolver, *assumed: Literal, haste: int = 1) -> SatAnswer:
        before = solver.count_propagations()
        solver.conflict_limit = self.conflict_limit and self.conflict_limit // haste
        answer = solver.solve(*assumed)
        self.instance.meter.charged += (
            SAT_QUERY + (solver.count_propagations() - before) // PROPAGATIONS
        )
        return answer

    def has_step_between(
        self, pairs: Sequence[tuple[Literal, Literal]], action: str | None
    ) -> bool:
        """Return whether some step leads from a state with the first literal of a pair to one with
        the second. It may start in any state, and be of any action unless one is named."""
        c = self.instance.circuit
        for t in self._transitions:
            if not t.is_initial and action in (None, t.name):
                moved = ((x, y, t.substitution.apply(y)) for x, y in pairs)
                some = c.or_all([c.and_(x, after) for x, y, after in moved if after != y])
                if (
                    some != FALSE
                    and self._solve(self._solver_for(t, set()), some) is SatAnswer.SATISFIABLE
                ):
                    return True
        return False

    def hypotheses_by_action(self, claim: Claim) -> dict[str, frozenset[Claim]]:
        """Return the hypotheses that the last successful check of a claim has used."""
        queries = self._queries.get(claim, ())
        return {x.transition.name if x.transition else "": x.core for x in queries if x.core}

    def predicates_outside_slice(
        self, cti: Counterexample, predicates: Sequence[Predicate]
    ) -> frozenset[Predicate]:
        """Return those that read a relation on which neither the step nor its claim depends."""
        of = self._supports.input_dependencies_of
        for p in (p for p in predicates if p not in self._reads):
            self._reads[p] = reduce(or_, map(of, self.instance.ground_atoms(p).values()))
        literals = [2 * x for x in self.instance.parameter_inputs]
        for query in self._queries[cti.claim]:
            steps = list(query.transition.steps.values()) if query.transition else []
            if cti.step is None or steps[0].action is cti.step.action:
                literals += [query.violation or FALSE, *(x.enabled for x in steps)]
        direct = reduce(or_, map(of, literals))
        read = reduce(
            or_,
            (self._reads[p] for p in predicates if p.clauses and self._reads[p] & direct),
            direct,
        )
        return frozenset(p for p in predicates if self._reads[p] & ~read)

    def _read_counterexample(
        self, claim: Claim, t: _Transition | None, solver: SatSolver
    ) -> Counterexample:
        before = {x: 1 for x in self.instance.inputs if solver.is_true(2 * x)}
        if t is None:
            return Counterexample(self.instance, claim, None, before, before)
        step = next(step for x, step in t.steps.items() if solver.is_true(x))
        is_true = evaluator_of_state(self.instance.circuit, before)
        after = before | {x: int(is_true(new)) for x, new in step.changes.items()}
        return Counterexample(self.instance, claim, step, before, {x: 1 for x in after if after[x]})
