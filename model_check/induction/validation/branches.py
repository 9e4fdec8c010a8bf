"""Compare the formulas of a proof with plain Python on every branch of its actions.

A random sample misses whatever lies behind a test such as "all nodes have answered". So for each
branch (:mod:`.branch_goals`), the solver supplies a step that enters it (:mod:`.branch_world`).
That step is evaluated without the solver, to see which branches it really enters, and is then
compared. A branch that no small world enters is either shown to be dead, or reported.
"""

from __future__ import annotations

import random
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import chain, compress
from typing import NamedTuple

from ....spec.lang.errors import BallotproofError, SpecError, Unsupported
from ...backends.codec import Codec
from ...backends.fol import terms as t
from ...backends.fol.solver import SolverAnswer, solve_with_z3
from ...backends.fol.terms import Term
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import INT, ElementSort
from ...native.machine.cache import hash_key_parts
from ...validation.disagreement import Disagreement
from ...validation.reference import Arguments, PythonReference
from ..argument.fitting import FittedWorlds
from ..argument.python_replay import WorldReader
from ..argument.search import MODELS
from ..argument.small_world import HIGH, LOW, Bounds
from ..obligations.proof_obligations import VerificationConditions
from ..records.format import BranchStep
from ..solving.cache import JsonCache, hash_encoder_inputs
from ..solving.queries import Query, QueryEncoder
from ..solving.strategies import BY_DEPTH
from .branch_goals import Branch, BranchRecorder, Case, Goal
from .branch_world import BranchWorld, describe_first_round
from .compared_cases import CaseCoverage, CaseName, ComparedCases, name_of
from .earlier_comparisons import hash_files, model_source_files, validator_source_files
from .finite_structure import Assignment, FormulaNotEvaluableError, InconsistentEncoding
from .formulas import FormulaValidator
from .loop_replay import LoopReplay
from .nearby_steps import NearbySteps, Step
from .recorded_steps import read_instance, read_step, write_step
from .state_encoding import StateEncoding

__all__ = ["BranchCoverage", "compare_changed_branches", "compare_every_branch"]

RESOURCES = 300_000
"""The solver's limit for one goal, in Z3's resource units."""

STEPS_PER_REWRITTEN_GOAL = 4
"""A wrong rewrite may show in only some of the states that reach it."""

MOST_FAILURES = 3
"""After this many goals for which the solver's limit was too low, it gets no more of that case."""

MOST_CHANGES = 16
"""A variation tries to change this many parts of a step."""

TRIES_PER_GOAL, NEARBY_TRIES = 6, 20
"""How many variations are made of the solver's step, and of any step while branches are left."""

MANY_VOTERS, MOST_INTEGERS = 5, 4

MISFITS = ArithmeticError, AssertionError, BallotproofError, LookupError, TypeError, ValueError
"""What a step of a stale or forged record can raise."""

Key = tuple[Branch, tuple[type, ...]]
"""What all inlined copies of a goal have in common."""


class BranchCoverage(NamedTuple):
    """How many branches were compared, and the others that a step may enter."""

    compared: int = 0
    missed: tuple[Branch, ...] = ()


def compare_every_branch(
    conditions: VerificationConditions,
    encoders: Sequence[QueryEncoder],
    *,
    cache: bool = False,
    seed: int = 0,
    recorded: Mapping[str, BranchStep] = {},
    keep: Callable[[dict[str, BranchStep]], None] | None = None,
) -> BranchCoverage:
    """Compare the actions in each of the ``encoders`` that a proof has used. With ``cache``, that
    is not repeated while the formulas and the source files of the protocol stay the same. The
    solver is asked only for the branches that no ``recorded`` step enters. ``keep`` gets the steps
    for a new record.

    **Errors** Disagreement, at the branch that the step was chosen for.
    """
    store, key = JsonCache("branches", BranchCoverage, enabled=cache), ""
    if cache:
        files = [*validator_source_files(), *model_source_files(conditions.proof.of)]
        formulas = hash_encoder_inputs(conditions, conditions.spec.actions)
        styles = (repr(x.style) for x in encoders)
        key = hash_key_parts([hash_files(files), *map(str, files), formulas, *styles])
    if keep is None and (known := store.get(key)) is not None:
        return known
    search = _BranchSearch(conditions, encoders, seed, recorded.values())
    try:
        found = search.run()
    except MISFITS:  # a recorded state may be one that Python cannot hold
        if not recorded:
            raise
        found = (search := _BranchSearch(conditions, encoders, seed, ())).run()
    store.put(key, found)
    if keep is not None:
        steps = (write_step(x.instance.codec, x.action, x.step) for x in search.proposed)
        keep({f"{i:03}": x for i, x in enumerate(steps)})
    return found


def compare_changed_branches(encoder: QueryEncoder, *, cache: bool) -> BranchCoverage:
    """Compare only the handlers that have changed since the last time, and return the coverage of
    all. **Errors** Disagreement."""
    earlier = ComparedCases(encoder, enabled=cache)
    search = _BranchSearch(encoder.conditions, [encoder], 0, ())
    missed = search.run(earlier.known).missed
    compared = search.list_compared()
    found = {
        name: CaseCoverage(*((*(x for x in some if x in own),) for some in (compared, missed)))
        for name, own in search.branches.items()
    }
    earlier.save(found)
    compared |= {x: None for case in earlier.known.values() for x in case.compared}
    missed += (*(x for case in earlier.known.values() for x in case.missed),)
    return BranchCoverage(len(compared), (*{x: None for x in missed if x not in compared},))


class _Instance:
    """Evaluates and compares steps in one finite instance."""

    def __init__(self, codec: Codec, own: QueryEncoder, encoders: Sequence[QueryEncoder]) -> None:
        self.codec, reference = codec, PythonReference(codec.model, codec)
        self._validators = [FormulaValidator(x, reference, random.Random(0)) for x in encoders]
        for x in self._validators:
            x.encoding.most_memberships = 1  # the random sample tests more of them
        self._encoding = StateEncoding(own, codec)
        self._loops = LoopReplay(own.evaluator, self._encoding)
        self.error: Term | None = None
        """The definedness condition that the last step has broken."""

    def list_entered(
        self, action: n.Action, case: Case, step: Step, goals: list[Goal]
    ) -> list[Goal]:
        """Return the goals that a step meets; none if it raises an error."""
        evaluate, entered = self._encoding.structure.evaluate_each, dict[Goal, None]()
        self.error = None
        with suppress(FormulaNotEvaluableError, InconsistentEncoding):
            self._encoding.load_state(step.state)
            if (given := self._bind(action, case, step.arguments)) is None:
                return []
            for _ in chain(self._loops.follow(case.execution.loops, given), [None]):  # and the end
                is_broken = (not x for x in evaluate(case.defined, given))
                if (error := next(compress(case.defined, is_broken), None)) is not None:
                    self.error = error
                    return []
                entered |= dict.fromkeys(
                    compress(goals, evaluate((x.formula for x in goals), given))
                )
            return [*entered]
        return []

    def _bind(self, action: n.Action, case: Case, arguments: Arguments) -> Assignment | None:
        step, read = case.execution, self._encoding.evaluate_symbolic_value
        for given in self._encoding.structure.find_solutions(_begins(case), step.constants, {}):
            own = (read(step.parameters[x.name], x.sort, given) for x in action.parameters)
            if tuple(own) == arguments:
                return given
        return None

    def compare(self, action: n.Action, step: Step) -> bool:
        """Return whether the formulas could be evaluated. **Errors** Disagreement."""
        with suppress(FormulaNotEvaluableError):
            for validator in self._validators:
                validator.compare_step(action, *step)
            return True
        return False


class _Found(NamedTuple):
    """A step that the solver has proposed for a goal."""

    instance: _Instance
    action: n.Action
    case: Case
    goal: Goal
    step: Step


def _begins(case: Case) -> Term:
    """Return the guard of a case, up to its first loop with an invariant."""
    step = case.execution
    return t.conjunction((*step.facts, step.loops[0].guard if step.loops else step.guard))


class _BranchSearch:
    def __init__(
        self,
        conditions: VerificationConditions,
        encoders: Sequence[QueryEncoder],
        seed: int,
        recorded: Collection[BranchStep],
    ) -> None:
        self._recorded = recorded
        self.proposed: list[_Found] = []
        """The steps of the solver or the record that enter a branch, before any variation."""
        self.branches: dict[CaseName, set[Branch]] = {}
        """Those of each case."""
        self._conditions, self._encoders = conditions, encoders
        self._rng, self._failures, self._found = random.Random(seed), 0, list[_Found]()
        self._own = QueryEncoder(conditions, BY_DEPTH, BranchRecorder).with_other_hints(MODELS)
        self._instances: dict[str, _Instance] = {}
        self._wanted: dict[Key, int] = {}
        """How many more steps should enter each branch."""
        self._compared: set[Key] = set()
        self._refuted: dict[Goal, list[Term]] = {}
        """The goals that a small world cannot meet, with the definedness conditions assumed."""

    def run(self, skipped: Collection[CaseName] = ()) -> BranchCoverage:
        recorder, before = self._own.evaluator, dict(self._own.before)
        assert isinstance(recorder, BranchRecorder)
        cases = [
            (x, [*recorder.list_cases(x, before, [y for name, y in skipped if name == x.name])])
            for x in self._conditions.spec.actions
        ]
        copies: dict[Key, list[tuple[Case, Goal]]] = {}
        for action, case in ((x, y) for x, own in cases for y in own):
            of_case = self.branches.setdefault(name_of(action, case.execution), set())
            for goal in case.goals:
                of_case.add(goal.branch)
                self._wanted[goal[:2]] = STEPS_PER_REWRITTEN_GOAL if goal.is_rewritten else 1
                copies.setdefault(goal[:2], []).append((case, goal))
        first, *larger = self._list_worlds()
        for action, own in cases:
            self._follow_record(action, own)
            self._search_world(action, own, first)
        left = [x for x in copies if x not in self._compared]
        self._wanted = {x: self._wanted[x] for x in left if not self._is_dead(copies[x])}
        for bounds in larger:  # they help only where the first world is too small
            for action, own in cases:
                refuted = (
                    x._replace(goals=(*filter(self._refuted.__contains__, x.goals),)) for x in own
                )
                self._search_world(action, [*refuted], bounds)
        self._search_nearby()
        compared = self.list_compared()
        missed = {x: None for x, _ in self._wanted if x not in compared}
        return BranchCoverage(len(compared), (*missed,))

    def list_compared(self) -> dict[Branch, None]:
        return {x: None for x, _ in self._compared}

    def _list_worlds(self) -> list[Bounds]:
        """A branch may need more nodes than the models have, or a number of its own text."""
        spec, small = self._conditions.spec, FittedWorlds(self._conditions.proof).as_in_model
        parts = (e for x in spec.actions for e in walk.subexpressions(x.body))
        numbers = {e.value or 0 for e in parts if isinstance(e, n.Literal) and e.sort == INT}
        return [
            small,
            *self._list_larger_worlds(small, [x for x in numbers if not LOW <= x < HIGH]),
        ]

    def _list_larger_worlds(self, small: Bounds, numbers: list[int]) -> Iterator[Bounds]:
        numbers.sort(key=abs)
        for i in range(0, len(numbers), MOST_INTEGERS):
            near = (x + step for x in numbers[i : i + MOST_INTEGERS] for step in (0, 1))
            yield small._replace(integers=(*dict.fromkeys(near),))
        yield Bounds(MANY_VOTERS, MANY_VOTERS, small.rows + 2)
        yield Bounds(1, 1, small.rows)

    def _is_dead(self, copies: list[tuple[Case, Goal]]) -> bool:
        """Return whether no state of any size enters a branch without an error."""
        if not all(goal in self._refuted for _, goal in copies):
            return False
        either = (t.conjunction((_begins(x), *self._refuted[y], y.formula)) for x, y in copies)
        query = Query("dead", {}, self._own.assumptions, t.negate(t.disjunction(either)))
        problem = self._own.query_to_named_assertions(query)
        reply = solve_with_z3(self._own.signature, problem, resources=RESOURCES, models=True)
        return reply.answer is SolverAnswer.UNSATISFIABLE

    def _list_open(self, case: Case) -> list[Goal]:
        return [x for x in case.goals if self._wanted.get(x[:2], 0) > 0]

    def _follow_record(self, action: n.Action, cases: list[Case]) -> None:
        for data in (x for x in self._recorded if x.action == action.name):
            try:
                instance = self._instance_of(read_instance(self._conditions, data))
                step = read_step(instance.codec, action, data)
            except MISFITS:
                continue
            for case in filter(self._list_open, cases):
                entered = instance.list_entered(action, case, step, self._list_open(case))
                for goal in (x for x in entered if self._wanted[x[:2]] > 0):
                    self._compare_variations(_Found(instance, action, case, goal, step))

    def _search_world(self, action: n.Action, cases: list[Case], bounds: Bounds) -> None:
        for case in filter(self._list_open, cases):
            self._failures = 0
            world, is_first = self._build_world(case, bounds)
            if not self._is_satisfiable(answer := world.solve(RESOURCES)[0]):
                if answer is SolverAnswer.UNSATISFIABLE:
                    self._refuted |= {x: [] for x in case.goals}
                continue
            for goal in case.goals:
                if self._wanted.get(goal[:2]):
                    if found := self._find_step(action, case, goal, world, is_first):
                        self._compare_variations(found)

    def _build_world(self, case: Case, bounds: Bounds) -> tuple[BranchWorld, Term]:
        """Also return the formula that the loops of the case are in their first round."""
        is_first = t.TRUE
        with suppress(Unsupported):
            is_first = describe_first_round(self._own, case.execution)
        goals = [x.formula for x in self._list_open(case)]
        return BranchWorld(self._own, _begins(case), goals, bounds), is_first

    def _is_satisfiable(self, answer: SolverAnswer) -> bool:
        self._failures += answer is SolverAnswer.UNKNOWN
        return answer is SolverAnswer.SATISFIABLE

    def _find_step(
        self, action: n.Action, case: Case, goal: Goal, world: BranchWorld, is_first: Term
    ) -> _Found | None:
        """Definedness conditions and axioms are hard, so the solver gets them only when needed."""
        assumed, easy = list[Term](), goal._replace(formula=world.keep_easy(goal.formula))
        for preferred in dict.fromkeys((world.keep_easy(is_first), t.TRUE)):
            while self._failures < MOST_FAILURES:
                answer = world.find_model(RESOURCES, easy.formula, preferred, *assumed)
                if answer is SolverAnswer.UNSATISFIABLE and preferred is t.TRUE:
                    self._refuted[goal] = assumed
                found = (
                    self._read(action, case, easy, world) if self._is_satisfiable(answer) else None
                )
                if found is None:
                    break
                if found.instance.list_entered(action, case, found.step, [easy]):
                    return found
                more = [*filter(None, [found.instance.error])]
                if {*map(world.keep_easy, more)} <= {t.TRUE, *assumed}:
                    more = self._own.signature.relevant_axioms([easy.formula, *assumed])
                if not (
                    more := [x for x in map(world.keep_easy, more) if x not in (t.TRUE, *assumed)]
                ):
                    self._found.append(found)  # the world only approximates some symbols
                    break
                assumed += more
        return None

    def _read(self, action: n.Action, case: Case, goal: Goal, world: BranchWorld) -> _Found | None:
        try:
            reader, own = WorldReader(self._own, world), case.execution.parameters
            state = reader.codec.drop_duplicate_dict_keys(reader.read_fields())
            step = Step(state, tuple(reader.read(own[x.name], x.sort) for x in action.parameters))
            return _Found(self._instance_of(reader.codec), action, case, goal, step)
        except (FormulaNotEvaluableError, SpecError):  # the model stands for no instance
            return None

    def _compare_variations(self, found: _Found) -> None:
        if not (self.proposed and self.proposed[-1].step is found.step):
            self.proposed.append(found)
        if found.goal.is_rewritten:  # a mistake may also show only with empty collections
            self._compare(found)
        for _ in range(TRIES_PER_GOAL):
            if self._wanted[found.goal[:2]]:
                self._compare(found := found._replace(step=self._wander(found)))
        self._found.append(found)

    def _wander(self, found: _Found) -> Step:
        """Try to change each part of a step once. Keep the changes with which it meets its goal."""
        instance, action, case, goal, step = found
        nearby = NearbySteps(instance.codec, action, self._rng)
        for path, sort in nearby.list_parts(step)[:MOST_CHANGES]:
            other = nearby.vary(step, path, sort)
            if other != step and instance.list_entered(action, case, other, [goal]):
                step = other
        return step

    def _search_nearby(self) -> None:
        """Look near the compared steps for the branches on which the solver has given up."""
        for _ in range(NEARBY_TRIES):
            if not (useful := [x for x in self._found if self._list_open(x.case)]):
                return
            found = self._rng.choice(useful)
            self._found.remove(found)
            self._found.append(found._replace(step=self._wander(found)))
            self._compare(self._found[-1])

    def _compare(self, found: _Found) -> None:
        """Compare a step if it enters a branch that still needs one."""
        instance, action, case, _, step = found
        entered = instance.list_entered(action, case, step, self._list_open(case))
        try:
            if not entered or not instance.compare(action, step):
                return
        except Disagreement as error:
            error.branch = max(reversed(entered), key=lambda x: x.is_rewritten).branch.place
            raise
        for key in {x[:2] for x in entered}:
            self._wanted[key] -= 1
            self._compared.add(key)

    def _instance_of(self, codec: Codec) -> _Instance:
        universe = codec.universe
        sizes = [codec.sort_size(x) for x in codec.spec.sorts if isinstance(x, ElementSort)]
        subsets = [
            codec.member_indices_of_all_subsets(x)
            for x in codec.spec.sorts
            if not isinstance(x, ElementSort)
        ]
        key = repr((sizes, subsets, universe.constants))
        if key not in self._instances:
            self._instances[key] = _Instance(codec, self._own, self._encoders)
        return self._instances[key]
