"""Compare the first-order formulas of a proof with plain Python, state by state.

The formulas are those that the solver is given: the axioms, each invariant as a hypothesis, each
action as a guard and a successor, and the goal of each proof obligation. Where plain Python raises
an error, a definedness obligation must be false; where one is false, values may differ. The
formula of a loop with an invariant is compared at the values of a run (:mod:`.loop_replay`).
"""

from __future__ import annotations

import random
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from functools import cache, partial
from itertools import filterfalse, islice

from ....spec.lang.errors import Span, SpecError
from ...backends.codec import State
from ...backends.fol import terms as t
from ...backends.fol.execute import SymbolicActionResult
from ...backends.fol.terms import Term
from ...ir import nodes as n
from ...ir.any_order import has_any_order
from ...validation.disagreement import Disagreement
from ...validation.reference import Arguments, Outcome, PythonReference
from ..obligations.proof_obligations import (
    ANY_STATE,
    ObligationKind,
    ProofObligation,
    refinement_premise_names,
)
from ..solving.queries import Query, QueryEncoder, is_trivially_preserved
from .finite_structure import Assignment, FormulaNotEvaluableError, InconsistentEncoding
from .loop_replay import LoopReplay, Order
from .rankings import RankingValidator
from .state_encoding import StateEncoding

__all__ = ["FormulaValidator"]

ENGINE = "the first-order formula"

GOALS_PER_STEP = 4
"""After a step of each action, the goals of this many proof obligations are compared."""

MOST_ORDERS = 150
"""A step is compared under at most this many orders of its sets: all those of five elements."""

ORDER = t.variable("order!", "")
"""The key under which an assignment stores the order of its loops."""

Step = tuple[SymbolicActionResult, Assignment, State]
"""A case of an action, the values of its parameter constants, and the state it leads to."""


class FormulaValidator:
    """Compares one lowering of a proof with plain Python in one instance.

    ``undetermined`` counts the formulas that could not be evaluated.
    **Errors** every method raises Disagreement.
    """

    def __init__(
        self, lowering: QueryEncoder, reference: PythonReference, chance: random.Random
    ) -> None:
        self.lowering, self.reference, self.conditions = lowering, reference, lowering.conditions
        self.encoding = StateEncoding(lowering, reference.codec)
        self.structure = self.encoding.structure
        self._loops = LoopReplay(lowering.evaluator, self.encoding)
        self._next_order: Order | None = None
        self.undetermined = 0
        self._random = chance
        self._state: State = ()
        self._checked_axioms: set[Term] = set()
        self._holds = cache(reference.holds)
        self._hypothesis = cache(self._hypothesis_formula)
        self._goals: dict[tuple[str, ObligationKind, str], Mapping[tuple[int, Term], Term]] = {}
        self._cells: dict[tuple[str, ObligationKind], list[ProofObligation]] = {}
        self._rankings = None
        if self.conditions.rankings:
            self._rankings = RankingValidator(
                lowering, self.encoding, reference, self._negated_goal, chance
            )
        for cell in self.conditions.obligations:
            if cell.property_name in self.conditions.premises:
                continue
            kind = ObligationKind.CONSECUTION if cell.part is ObligationKind.STEP else cell.part
            self._cells.setdefault((cell.action_name, kind), []).append(cell)

    def load_state(self, state: State) -> None:
        """Load the state that the following comparisons are about."""
        self._state = state
        with self._handle_evaluation_errors(None):
            self.encoding.load_state(state)
            if self._rankings is not None:
                self._rankings.compare_state(state)

    @contextmanager
    def _handle_evaluation_errors(self, span: Span | None) -> Iterator[None]:
        try:
            yield
        except FormulaNotEvaluableError:
            self.undetermined += 1
        except InconsistentEncoding as error:
            what = f"in the first-order encoding, {error}"
            raise self.reference.disagreement_error(what, span, self._state) from None

    # ------------------------------------------------------------------------------- axioms
    def check_assumptions_and_axioms(self) -> None:
        """Check that assumptions have Python's values and, if all are true, that the axioms
        hold."""
        reference, value = self.reference, self.structure.evaluate
        laws = self.conditions.proof.evaluate_assumptions(reference.model, reference.codec.universe)
        for p, formula in zip(self.conditions.assumptions, self.lowering.assumptions, strict=True):
            with self._handle_evaluation_errors(p.span):
                self._require_agreement(p, laws[p.name], value(formula, {}), "")
        signature = self.lowering.signature
        for function, axioms in signature.laws.items() if all(laws.values()) else ():
            with self._handle_evaluation_errors(None):
                if not all(value(axiom, {}) for axiom in axioms):
                    what = f"an axiom about {function.name} is false in an instance"
                    raise reference.disagreement_error(what, None, None)
        thresholds = self.lowering.thresholds
        is_due = all(laws.values()) and thresholds.needs_axioms_by_query
        for claim in thresholds.all_claims() if is_due else ():
            with self._handle_evaluation_errors(None):
                if not value(thresholds.axiom(claim), {}):
                    what = f"the derived axiom that {claim} is false in an instance"
                    raise reference.disagreement_error(what, None, None)

    def check_defining_axioms(self) -> None:
        """Evaluate some instances of each new closed axiom that defines or tags a function.

        An integer variable also gets values outside every order that is embedded in the integers:
        an axiom that is false there makes every proof obligation provable.
        """
        for function, axioms in self.lowering.signature.axioms.items():
            for axiom in axioms:
                if (
                    axiom not in self._checked_axioms
                    and not self.structure.free_variables_and_parameters(axiom)
                    and self.encoding.has_only_known_literals(axiom)
                ):
                    self._checked_axioms.add(axiom)
                    with self._handle_evaluation_errors(None):
                        if not self.structure.holds_on_samples(axiom, self._random):
                            what = f"an axiom about {function.name} is false in an instance"
                            raise self.reference.disagreement_error(what, None, None)

    # --------------------------------------------------------------------------- invariants
    def compare_invariants(self) -> None:
        """Compare each invariant in the form in which the solver gets it as a hypothesis."""
        for p in self.conditions.invariants:
            with self._handle_evaluation_errors(p.span):
                found = self.structure.evaluate(self._hypothesis(p.name), {})
                expected = self._holds(p.name, self._state)
                if expected != found and self._definedness_obligation_holds(None, p):
                    self._require_agreement(p, expected, found, "")

    def _hypothesis_formula(self, name: str) -> Term:
        question = Query(name, {name: self.lowering.encode_pre_state_invariant(name)}, (), t.FALSE)
        return dict(self.lowering.query_to_named_assertions(question)).get(f"lemma.{name}", t.TRUE)

    def _require_agreement(self, p: n.Property, expected: Outcome, found: bool, where: str) -> None:
        if isinstance(expected, SpecError):
            raise self.reference.python_only_error(expected, ENGINE, self._state)
        if expected != found:
            what = f"{p.name}{where} is {expected} in plain Python, but {found} in {ENGINE}"
            raise self.reference.disagreement_error(what, p.span, self._state)

    def _definedness_obligation_holds(self, action: n.Action | None, p: n.Property | None) -> bool:
        """Return whether the definedness obligation of an action or invariant is true in the
        state."""
        cells = (c for c in self.conditions.obligations if c.part is ObligationKind.DEFINED)
        cell = next(c for c in cells if c.action is action and c.goal is p)
        for question in self.lowering.queries(cell, ()):
            for case in self.lowering.cases_of_definedness.get(cell.name, ()):
                if case.loops and not self._is_defined_in_each_round(case, question.goal):
                    return False
            for obligation in t.conjuncts(question.goal):
                unknowns = self.structure.free_variables_and_parameters(obligation)
                tags = (
                    x
                    for x in question.facts
                    if unknowns & self.structure.free_variables_and_parameters(x)
                )
                violated = t.conjunction((*tags, t.negate(obligation)))
                if self.structure.find_solutions(violated, _sort_by_name(unknowns), {}):
                    return False
        return True

    def _is_defined_in_each_round(self, case: SymbolicActionResult, goal: Term) -> bool:
        unknowns = self.structure.free_variables_and_parameters
        own = [x for x in t.conjuncts(goal) if unknowns(x) <= {*case.constants}]
        return all(
            self.structure.evaluate(x, given)
            for given in self._list_arguments_at_loops(case)
            for _ in self._loops.follow(case.loops, given)
            for x in own
        )

    def _list_arguments_at_loops(self, case: SymbolicActionResult) -> list[Assignment]:
        before = t.conjunction((*case.facts, case.loops[0].guard))
        return self.structure.find_solutions(before, case.constants, {})

    def _run_loops(self, case: SymbolicActionResult, given: Assignment) -> None:
        """Give each loop of a step the values that it has before its last round."""
        self._loops.order = given.get(ORDER, ())
        try:
            for _ in self._loops.follow(case.loops, given) if case.loops else ():
                pass
            self._next_order = self._loops.find_next_order()
        finally:
            self._loops.order = ()

    def _list_enabling_arguments(
        self, case: SymbolicActionResult, is_wanted: Callable[[Assignment], bool]
    ) -> Iterator[Assignment]:
        enabled = t.conjunction((*case.facts, case.guard))
        if not case.loops:
            yield from filter(is_wanted, self.structure.find_solutions(enabled, case.constants, {}))
            return
        for given in filter(is_wanted, self._list_arguments_at_loops(case)):
            self._run_loops(case, given)
            if self.structure.evaluate(enabled, given):
                yield given

    # ------------------------------------------------------------------------------ actions
    def compare_initial(self) -> None:
        """Compare the initial states, which the formulas compute from any state."""
        init, reference = self.conditions.spec.init, self.reference
        with self._handle_evaluation_errors(init.span):
            try:
                expected, complete = reference.initial_states()
            except SpecError as error:
                raise reference.python_only_error(error, ENGINE, None) from None
            if not complete:
                raise FormulaNotEvaluableError
            steps = {step[2]: step for step in self._solve_for_action_steps(init).values()}
            for state in steps.keys() ^ set(expected):
                what = f"a state is initial only in {ENGINE if state in steps else 'plain Python'}"
                raise reference.disagreement_error(what, init.span, state)
            if steps:
                self._compare_goals(
                    init, ObligationKind.INITIATION, self._random.choice([*steps.values()])
                )
            if steps and self.conditions.refinements:
                loaded, (case,) = self._state, self.lowering.action_cases(ANY_STATE)
                self.load_state(self._random.choice([*steps]))
                try:
                    self._compare_refinements(ANY_STATE, case, {}, None)
                finally:
                    self.load_state(loaded)

    def compare_action(self, action: n.Action) -> Mapping[Arguments, State] | None:
        """Compare the steps of an action, and some goals after one of them. Returns the steps, or
        None where the action is undefined."""
        compared = None
        with self._handle_evaluation_errors(action.span):
            try:
                steps = self._solve_for_action_steps(action)
                targets = {arguments: step[2] for arguments, step in steps.items()}
                try:
                    self.reference.compare_steps(action, self._state, targets, ENGINE)
                except SpecError as error:
                    raise self.reference.python_only_error(error, ENGINE, self._state) from None
            except (InconsistentEncoding, Disagreement):
                if self._definedness_obligation_holds(action, None):
                    raise
                return None
            moving = [step for step in steps.values() if step[2] != self._state]
            if steps:
                step = self._random.choice(moving or [*steps.values()])
                self._compare_goals(action, ObligationKind.CONSECUTION, step)
                if self.conditions.refinements:
                    self._compare_refinements(action, *step)
                if self._rankings is not None:
                    arguments = next(x for x in steps if steps[x] is step)
                    self._rankings.compare_step(action, *step[:2], self._state, arguments, step[2])
            compared = targets
        return compared

    def compare_step(self, action: n.Action, state: State, arguments: Arguments) -> None:
        """Compare one step, which the formulas say raises no error.

        **Errors** also FormulaNotEvaluableError.
        """
        self._state, reference = state, self.reference
        try:
            self.encoding.load_state(state)
            found = {k: x[2] for k, x in self._solve_for_action_steps(action, arguments).items()}
            expected = reference.action_steps(action, state, only=arguments).targets
        except InconsistentEncoding as error:
            what = f"in the first-order encoding, {error}"
            raise reference.disagreement_error(what, action.span, state) from None
        except SpecError as error:
            raise reference.python_only_error(error, ENGINE, state) from None
        reference.require_same_steps(action, state, expected, found, ENGINE)

    def _solve_for_action_steps(
        self, action: n.Action, only: Arguments | None = None
    ) -> dict[Arguments, Step]:
        steps: dict[Arguments, Step] = {}
        read, sorts = self.encoding.evaluate_symbolic_value, self.lowering.seal(action).parameters

        def read_arguments(case: SymbolicActionResult, given: Assignment) -> Arguments:
            return tuple(read(case.parameters[p.name], p.sort, given) for p in sorts)

        def is_wanted(case: SymbolicActionResult, given: Assignment) -> bool:
            return only is None or read_arguments(case, given) == only

        for case in self.lowering.action_cases(action):
            for given in self._list_enabling_arguments(case, partial(is_wanted, case)):
                arguments = read_arguments(case, given)
                target = self._read_target(case, given)
                if case.loops and has_any_order(action.body):
                    target = self._follow_order_of_python(action, arguments, (case, given, target))
                if steps.setdefault(arguments, (case, given, target))[2] != target:
                    raise InconsistentEncoding(f"one step of {action.name} has two successors")
        return steps

    def _read_target(self, case: SymbolicActionResult, given: Assignment) -> State:
        return self.encoding.evaluate_symbolic_state(dict(case.fields), self._state, given)

    def _follow_order_of_python(self, action: n.Action, arguments: Arguments, step: Step) -> State:
        """The formula allows a successor for each order of a set. Return Python's if it is one of
        them, and note its order in the step's assignment."""
        case, given, target = step
        try:
            expected = self.reference.action_steps(action, self._state, only=arguments).targets
        except SpecError as error:
            raise self.reference.python_only_error(error, ENGINE, self._state) from None
        for _ in range(MOST_ORDERS):
            if target == expected.get(arguments, target) or self._next_order is None:
                return target
            given[ORDER] = self._next_order
            self._run_loops(case, given)
            target = self._read_target(case, given)
        raise FormulaNotEvaluableError

    def _compare_goals(self, action: n.Action, part: ObligationKind, step: Step) -> None:
        """Check that a goal is false if the step breaks its property. A goal omits what is assumed
        before the step, so it may be true if the property was already false."""
        case, given, target = step
        cells = self._cells.get((action.name, part), [])
        shuffled = self._random.sample(cells, len(cells))
        chosen = islice(filterfalse(is_trivially_preserved, shuffled), GOALS_PER_STEP)
        for cell in (*chosen, *self._random.sample(cells, min(len(cells), 1))):
            p = cell.goal
            assert p is not None
            if cell.part is ObligationKind.STEP:
                expected = self._holds(p.name, self._state, target)
            else:
                expected = self._holds(p.name, target)
            if expected is True or (cell.part is not ObligationKind.STEP and expected is not False):
                continue
            if (
                cell.part is ObligationKind.CONSECUTION
                and self._holds(p.name, self._state) is not True
            ):
                continue
            self._run_loops(case, given)
            if not self.structure.evaluate(self._negated_goal(cell, case), given):
                if cell.part is not ObligationKind.CONSECUTION or self._is_defined_here_and_in(
                    target, p
                ):
                    self._require_agreement(p, expected, True, f" after {action.name}")

    def _is_defined_here_and_in(self, target: State, p: n.Property) -> bool:
        self.encoding.load_state(target)
        try:
            is_defined_there = self._definedness_obligation_holds(None, p)
        finally:
            self.encoding.load_state(self._state)
        return is_defined_there and self._definedness_obligation_holds(None, p)

    def _compare_refinements(
        self, action: n.Action, case: SymbolicActionResult, given: Assignment, target: State | None
    ) -> None:
        """Check that a premise is false if plain Python finds that a step breaks its refinement,
        or without ``target``, that an initial state does."""
        try:
            broken = self.reference.broken_refinements(self._state, target) or ()
        except SpecError:  # the state is arbitrary, so an abstract action may be undefined in it
            return
        for r in self.conditions.refinements:
            if r.name in broken:
                name = refinement_premise_names(r.name)[target is not None]
                cells = self.conditions.obligations
                cell = next(c for c in cells if c.action is action and c.property_name == name)
                self._run_loops(case, given)
                if not self.structure.evaluate(self._negated_goal(cell, case), given):
                    what = f"{cell.name} is False in plain Python, but not in {ENGINE}"
                    raise self.reference.disagreement_error(what, r.span, self._state)

    def _negated_goal(self, cell: ProofObligation, case: SymbolicActionResult) -> Term:
        """Return the formula that the solver must refute for a case; false if it is not asked."""
        key = (cell.action_label, cell.part, cell.property_name)
        if key not in self._goals:
            questions = [] if is_trivially_preserved(cell) else self.lowering.queries(cell, ())
            self._goals[key] = {
                (q.case, t.conjunction(q.facts)): dict(
                    self.lowering.query_to_named_assertions(q)
                ).get("goal", t.TRUE)
                for q in questions
            }
        facts = t.conjunction((*case.facts, case.guard, *self.lowering.assumptions))
        assert cell.action is not None
        number = [x is case for x in self.lowering.action_cases(cell.action)].index(True)
        return self._goals[key].get((number, facts), t.FALSE)


def _sort_by_name(unknowns: Iterable[Term]) -> list[Term]:
    return sorted(unknowns, key=lambda x: x.name)
