"""Translation validation of an import, before it is proved or checked with a solver.

:mod:`.comparison` searches the module and its import in the configured instance, where different
expressions can have the same value. A proof covers other constants, and its induction covers
unreachable states. So here plain Python runs the import beside the TLA+ evaluator, in other
configurations, on reachable and on arbitrary well-typed states. Both must have the same initial
states, successors and property values, and the import must not lose an evaluation error.

Then a smaller budget is spent on what :mod:`.source_coverage` has not seen: constants that negate a
condition, and mutations of the states that covered something new (coverage-guided fuzzing). The
lines that are still not covered are reported.

A result about the configured instance alone needs no other constants. Arbitrary states still serve
it: they execute the parts that a short search does not reach.

Work is counted in calls, and the random choices are seeded, so that every run has the same sample.

**Source** A. Pnueli, M. Siegel and E. Singerman, "Translation Validation" (TACAS 1998).
"""

from __future__ import annotations

import random
from collections.abc import Container, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import NamedTuple

from ....spec import lang
from ....spec.lang.errors import InternalError, Span, SpecError
from ....spec.lang.model import evaluate_assumptions
from ....spec.lang.protocol import methods_of
from ...backends.codec import Codec
from ...backends.codec import State as PythonState
from ...explore.reachable import ReachableStates
from ...explore.system import Transition
from ...frontend.read import read
from ...induction.validation.random_states import RandomStateGenerator
from ...ir import nodes as n
from ...tla.errors import TlaError
from ...tla.evaluate.evaluator import Evaluator
from ...tla.evaluate.tlc_order import TlcOrder
from ...tla.evaluate.values import Value, show
from ...tla.evaluate.work_budget import BudgetExceeded, check_deadline, limit_work
from ...tla.system import TlaState, TlaSystem, as_tla_state
from ...validation.boundary_states import compare_boundary_states
from ...validation.reference import PythonReference
from .admissible_configurations import (
    choose_configurations,
    configurations_flipping_conditions,
    format_changed_constants,
    largest_constant_to_try,
    with_constants_rebound,
)
from .boundary_values import (
    integer_literals_in,
)
from .configurations import Constants
from .correspondence import Correspondence, ImportedInstance, UnmappableValueError
from .restrictions import format_location
from .source_coverage import SourceCoverage

__all__ = [
    "CrossCheckSummary",
    "ImportDisagrees",
    "ModuleViolationFound",
    "cross_check_configured_instance",
    "cross_check_import",
]

CALLS = 8_000
"""The calls of the import's methods that all configurations share."""
CALLS_PER_TURN = 8
"""A turn of the comparison counts as at least this many calls."""
CONFIGURED_CALLS = 2_000
"""The calls if only the configured instance is compared."""
SEARCHED = 3_000
"""The states of the module that the evaluator generates alone, over all configurations."""
DIRECTED_CALLS = 1_000
"""The calls that the configurations which negate a condition share, and that the mutations towards
uncovered parts have again."""
TURNS_AFTER_DISCOVERY = 60
"""The mutations that follow one which has covered a part, since a single state says little."""
SEARCHED_INITIAL, MOST_INITIAL = 20, 2_000
EVALUATOR_WORK = 20
"""The evaluator's budget in one configuration, in the units of ``limit_work``."""


@dataclass(slots=True)
class CrossCheckSummary:
    """How much was compared. ``undefined`` are places where the module can lack a value while the
    import, which declares such restrictions, has one. ``uncovered`` are the lines that no compared
    state has executed."""

    states: int = 0
    configurations: int = 0
    undefined: set[str] = field(default_factory=set[str])
    uncovered: list[str] = field(default_factory=list[str])


class ModuleViolationFound(Exception):
    """With the changed ``constants``, the module reaches a violation or an error."""

    def __init__(self, constants: Sequence[str], failure: str) -> None:
        super().__init__(failure)
        self.constants, self.failure = constants, failure


class ImportDisagrees(InternalError):
    """The import differs from the module; exit code 70."""


def cross_check_import(of: Correspondence, model: lang.Model) -> CrossCheckSummary:
    """Compare the imported ``model`` with its module. Call this on a large stack.

    **Errors** ModuleViolationFound; ImportDisagrees; TlaError for an evaluation error that the
    import loses, or that the configured instance reaches.
    """
    run = _ValidationRun(of, model)
    configurations = choose_configurations(of, model, run.chance)
    run.compare_configurations(configurations, CALLS)
    if not run.first_error and not run.is_violated:
        directed = configurations_flipping_conditions(
            of, model, run.coverage, configurations, run.chance
        )
        run.compare_configurations(directed, DIRECTED_CALLS)
    return run.finish()


def cross_check_configured_instance(of: Correspondence, model: lang.Model) -> CrossCheckSummary:
    """Compare the imported ``model`` with its module for the configured constants. The places of
    all lost evaluation errors are returned. Call this on a large stack.

    **Errors** ImportDisagrees; TlaError for initial states that the import loses.
    """
    run = _ValidationRun(of, model, for_every_size=False)
    run.compare_configurations([dict(of.configured)], CONFIGURED_CALLS)
    return run.finish()


class _ValidationRun:
    """The comparisons of one import. ``configured`` is that for the configured constants."""

    def __init__(
        self, of: Correspondence, model: lang.Model, *, for_every_size: bool = True
    ) -> None:
        self.of, self.model, self.spec = of, model, read(model.protocol, model)
        self.for_every_size = for_every_size
        self.chance, self.done = random.Random(0), CrossCheckSummary()
        self.coverage = SourceCoverage(of.t.narrowing, of.omitted)
        self.configured: _ConfigurationComparison | None = None
        self.is_violated = False  # as configured
        self.first_error: ImportDisagrees | TlaError | None = None  # a failing run explains more

    def finish(self) -> CrossCheckSummary:
        """Raise the first error, or else try to cover the remaining parts."""
        if self.first_error:
            raise self.first_error
        if self.configured and not self.is_violated:
            with suppress(BudgetExceeded), limit_work(EVALUATOR_WORK):
                self.configured.compare_mutated_states_for_coverage(DIRECTED_CALLS, self.chance)
                self.configured.compare_at_boundaries()
        self.done.uncovered = self.coverage.uncovered_lines()
        return self.done

    def compare_configurations(self, configurations: Sequence[Constants], calls: int) -> None:
        """Compare in each configuration. They share ``calls``."""
        for constants in configurations:
            check_deadline()
            with (
                with_constants_rebound(
                    self.of, constants, self.coverage.instrumented_evaluator
                ) as machine,
                suppress(BudgetExceeded),
                limit_work(EVALUATOR_WORK),
            ):
                changed = format_changed_constants(self.of, constants)
                self.compare_configuration(machine, changed, calls // len(configurations))
            if self.is_violated:
                break

    def compare_configuration(self, machine: Evaluator, changed: list[str], calls: int) -> None:
        of, searched, found = self.of, calls * SEARCHED // CALLS, None
        try:
            with machine.translating_errors():
                module = TlaSystem(machine, symmetry=False, view=False, reports_all=True)
                # TLC counts `N > 1 => []P` as liveness; the import proves it as an invariant.
                if not (of.omitted or any(x.is_liveness for x in of.marked.values())):
                    module.refuse_tautology()
            if self.for_every_size:
                found = _search_module_for_violation(module, of.omitted, searched, self.chance)
        except TlaError as error:
            if changed:
                raise ModuleViolationFound(changed, error.message) from None
            raise
        violated, path = found or ("", [])
        if violated and changed:
            raise ModuleViolationFound(changed, f"{violated} is violated")
        instance = ImportedInstance(of, self.model, machine)
        if self.first_error or not instance.satisfies_set_conditions:
            return
        comparison = _ConfigurationComparison(
            of,
            module,
            instance,
            changed,
            self.done,
            self.coverage,
            for_every_size=self.for_every_size,
        )
        if violated:  # as configured: if the import has it too, the prover explains it
            self.is_violated = True
            comparison.compare_path(comparison.compare_initial_states(self.spec), path)
            return
        self.configured = self.configured if changed else comparison
        try:
            initial = comparison.compare_initial_states(self.spec)
            comparison.compare_walked_and_mutated_states(initial, calls, self.chance)
        except (ImportDisagrees, TlaError) as error:
            self.first_error = error


# -------------------------------------------------------------------------- the module alone
def _initial_states(module: TlaSystem, *, may_truncate: bool = False) -> list[TlaState]:
    """Return the initial states. If there are more than ``MOST_INITIAL``, so has the result.

    **Errors** BudgetExceeded if there are too many, unless ``may_truncate``; TlaError.
    """
    found: dict[TlaState, None] = {}

    def add(state: object) -> None:
        found[as_tla_state(state)] = None
        if len(found) > MOST_INITIAL:
            raise BudgetExceeded

    try:
        module.for_each_initial(add)
    except BudgetExceeded:
        if not may_truncate or len(found) <= MOST_INITIAL:
            raise
    return list(found)


def _successors_with_action_names(module: TlaSystem, state: TlaState) -> dict[TlaState, str]:
    """Return each successor with its action."""
    steps = module.successor_tuples(state)
    return {
        as_tla_state(target): name for name, _, target in steps if module.allows_step(state, target)
    }


def _shuffle_reproducibly(states: Sequence[TlaState], chance: random.Random) -> list[TlaState]:
    """Shuffle reproducibly: the order in which the evaluator finds states differs between runs."""
    return chance.sample(sorted(states, key=lambda x: TlcOrder.current.key(x.values)), len(states))


def _search_module_for_violation(
    module: TlaSystem, omitted: Container[str], budget: int, chance: random.Random
) -> tuple[str, list[TlaState]] | None:
    """Search the module briefly: breadth-first, and then twice depth-first in a random order.
    Return a violated property with the path to the state, or step's source, that violates it.

    **Errors** TlaError.
    """
    initial = _initial_states(module)
    for is_deep in (False, True, True):
        starts = _shuffle_reproducibly(initial, chance)[:SEARCHED_INITIAL]
        states, work = ReachableStates(starts), 0
        for visit in states.newest_first() if is_deep else states:
            check_deadline()
            if work >= budget / 3:
                break
            state, targets = as_tla_state(visit.state), dict[TlaState, str]()
            broken = [x for x in module.broken_invariants(state) if x not in omitted]
            if not broken and module.is_within_constraints(state):
                targets = _successors_with_action_names(module, state)
                broken = [x for y in targets for x in module.broken_step_invariants(state, y)]
            if broken := [name for name in broken if name not in omitted]:
                return broken[0], [as_tla_state(x) for x in states.path_to(visit).states()]
            new = _shuffle_reproducibly([x for x in targets if x not in states], chance)
            states.discover_targets(visit, (Transition(targets[x], (), x) for x in new))
            work += 2 + len(targets)
        else:
            if len(starts) == len(initial):  # every reachable state was seen
                break
    return None


# --------------------------------------------------------------------------- the comparison
class _CorrespondingStates(NamedTuple):
    python: PythonState
    module: TlaState


class _ConfigurationComparison:
    """Compares the import with the module in one configuration."""

    python: PythonReference

    def __init__(
        self,
        of: Correspondence,
        module: TlaSystem,
        instance: ImportedInstance,
        changed: Sequence[str],
        done: CrossCheckSummary,
        coverage: SourceCoverage,
        *,
        for_every_size: bool,
    ) -> None:
        self.for_every_size = for_every_size
        self.of, self.module, self.instance = of, module, instance
        self.changed, self.done, self.source = changed, done, module.machine.model
        self.like: tuple[Value, ...] = ()
        self.successors: dict[PythonState, list[_CorrespondingStates]] = {}
        self.coverage = coverage
        self.seeds: list[_CorrespondingStates] = []  # the states that covered something new

    def compare_path(self, initial: list[_CorrespondingStates], path: Sequence[TlaState]) -> None:
        ahead = initial
        for state in path:
            ahead = [x for pair in ahead if pair.module == state for x in self.compare_state(pair)]

    def compare_walked_and_mutated_states(
        self, initial: list[_CorrespondingStates], calls: int, chance: random.Random
    ) -> None:
        """Compare alternately the next state of a random walk, and a mutation of a state that was
        compared before."""
        if not initial:
            return
        self.done.configurations += 1
        mutator = RandomStateGenerator(self.python.codec, chance)
        limit, known, ahead = self.python.calls + calls, list[_CorrespondingStates](), initial
        for turn in range(calls // CALLS_PER_TURN):
            check_deadline()
            if turn % 2 == 0:
                fresh = [x for x in ahead if x.python not in self.successors]
                known.append(chance.choice(fresh or ahead or initial))
                ahead = self.compare_state(known[-1])
            else:
                with suppress(UnmappableValueError):
                    state = mutator.mutate_state(chance.choice(known).python, chance.randint(1, 3))
                    known += self.compare_state(self.pair_with_module_state(state))[:1]
            if self.python.calls > limit and turn > 4:
                break

    def compare_mutated_states_for_coverage(self, calls: int, chance: random.Random) -> None:
        """While a part is uncovered, compare mutations of the seeds, mostly of the latest. Their
        integers are near the module's literals and constants."""
        if not self.seeds:
            return
        constants = (x for x in self.of.configured.values() if type(x) is int)
        largest = largest_constant_to_try(self.of)
        numbers = [x for x in (*integer_literals_in(self.source), *constants) if abs(x) <= largest]
        mutator = RandomStateGenerator(self.python.codec, chance, numbers)
        limit, least_turns = self.python.calls + calls, 0
        for turn in range(calls // 2):
            check_deadline()
            if (self.coverage.is_complete and turn >= least_turns) or self.python.calls > limit:
                break
            seed, known = chance.choice(self.seeds) if turn % 2 else self.seeds[-1], len(self.seeds)
            with suppress(UnmappableValueError):
                state = mutator.mutate_state(seed.python, chance.randint(1, 2))
                self.compare_state(self.pair_with_module_state(state))
            if len(self.seeds) > known:
                least_turns = turn + TURNS_AFTER_DISCOVERY

    def compare_at_boundaries(self) -> None:
        """Compare the seeds with their integers at thresholds. Coverage does not lead to these if
        a threshold only changes a value, as in ``{x} \\ {1000}``."""

        def compare(state: PythonState) -> None:
            check_deadline()
            with suppress(UnmappableValueError):
                self.compare_state(self.pair_with_module_state(state))

        if self.seeds and not self.of.iterates_over_numbers:
            seeds = [x.python for x in self.seeds]
            compare_boundary_states(self.python.codec, seeds, lambda: self.python.calls, compare)

    def pair_with_module_state(self, state: PythonState) -> _CorrespondingStates:
        fields = self.python.decode_state_for_display(state)
        return _CorrespondingStates(state, TlaState(self.instance.to_tla_state(fields, self.like)))

    def require_assumptions(self, model: lang.Model) -> None:
        """The module's assumptions hold of these constants, so those of the import must too."""
        declared = methods_of(model.protocol, "assumption")
        values = evaluate_assumptions(model.protocol, model.universe()) if declared else {}
        for name in (x for x in declared if not values[x]):
            raise self.disagreement_error(f"{name} is true in the module, and false in the import")

    def compare_initial_states(self, spec: n.Spec) -> list[_CorrespondingStates]:
        """Instantiate the import, whose IR is ``spec``, and return its initial states."""
        try:
            model = self.instance.build_python_model()
            self.require_assumptions(model)
            self.python = PythonReference(model, Codec(spec, model))
            theirs = _initial_states(self.module, may_truncate=not self.for_every_size)
            are_too_many = len(theirs) > MOST_INITIAL
            states, is_complete = self.python.initial_states(
                SEARCHED_INITIAL if are_too_many else None
            )
        except UnmappableValueError as error:
            raise self.disagreement_error(f"the import has no such instance: {error}") from None
        except SpecError:  # of a constant that the module has not needed, or for the prover
            return []
        if not theirs:
            return []
        self.like = theirs[0].values
        at = self.source.initial[0][0].at
        ours = self.pair_with_module_states(states, at, None)
        if are_too_many:  # the steps and properties can still be compared
            return ours
        self.require_equal_states(dict.fromkeys(theirs, ""), ours, None, is_complete=is_complete)
        if is_complete:
            self.coverage.clear_pending_probes()
            self.module.machine.compile_initial()(lambda _: None)  # the system has cached them
            self.coverage.mark_pending_probes_covered()
        return ours

    def pair_with_module_states(
        self, states: Sequence[PythonState], at: Span, source: _CorrespondingStates | None
    ) -> list[_CorrespondingStates]:
        try:
            return [self.pair_with_module_state(state) for state in dict.fromkeys(states)]
        except UnmappableValueError as error:
            raise self.disagreement_error(f"in the import, {error}", at, source) from None

    def compare_state(self, state: _CorrespondingStates) -> list[_CorrespondingStates]:
        """Compare the properties of a state and, if they hold, its steps. Return its successors.

        An error of the import is no disagreement: the prover has to exclude it.
        """
        if state.python not in self.successors:
            self.successors[state.python] = []
            self.done.states += 1
            covered = len(self.coverage.covered)
            if self.compare_invariants(state):
                self.successors[state.python] = self.compare_steps(state)
                self.seeds += [state] * (len(self.coverage.covered) > covered)
        return self.successors[state.python]

    def compare_invariants(self, state: _CorrespondingStates) -> bool:
        """Return whether all invariants hold."""
        methods = self.python.python.invariants
        ours = {
            self.of.marked[x].claim
            for x in methods
            if self.python.holds(x, state.python) is not True
        }
        self.coverage.clear_pending_probes()
        try:
            theirs = set(self.module.broken_invariants(state.module))
        except TlaError as error:
            if not ours:
                self.handle_module_only_error(error, state)
            return False
        if ours == theirs - self.of.omitted:
            self.coverage.mark_pending_probes_covered()
        plain = {claim.name for claim in self.source.invariants}
        if ours and theirs:  # one may have no value where another is false
            return False
        for name in sorted((theirs | (ours & plain)) - self.of.omitted):
            if name in theirs or self.is_false_in_python(name, state):
                raise self.property_disagreement_error(name, state, holds_in_module=name in ours)
        return not ours

    def is_false_in_python(self, claim: str, state: _CorrespondingStates) -> bool:
        methods = (name for name, x in self.of.marked.items() if x.claim == claim)
        return any(self.python.holds(name, state.python) is False for name in methods)

    def compare_steps(self, state: _CorrespondingStates) -> list[_CorrespondingStates]:
        assert self.source.next is not None
        try:
            steps = [self.python.action_steps(x, state.python) for x in self.python.spec.actions]
        except SpecError:
            return []
        targets = [target for x in steps for target in x.targets.values()]
        ours = self.pair_with_module_states(targets, self.source.next[0].at, state)
        is_complete = all(x.tried is None for x in steps)
        self.coverage.clear_pending_probes()
        try:
            theirs = _successors_with_action_names(self.module, state.module)
            self.require_equal_states(theirs, ours, state, is_complete=is_complete)
            for target in ours if self.module.step_invariants else ():
                self.compare_step_properties(state, target)
        except TlaError as error:
            self.handle_module_only_error(error, state)
            return []
        if is_complete:
            self.coverage.mark_pending_probes_covered()
        return ours

    def compare_step_properties(
        self, state: _CorrespondingStates, target: _CorrespondingStates
    ) -> None:
        """Require that the import violates a property on each step on which the module does."""
        python = self.python
        for name in self.module.broken_step_invariants(state.module, target.module):
            methods = {m: x.mark for m, x in self.of.marked.items() if x.claim == name}
            steps = [m for m, mark in methods.items() if mark == "step_invariant"]
            if name in self.of.omitted or any(
                python.holds(m, state.python, target.python) is not True for m in steps
            ):
                continue
            before, after = map(python.to_snapshot, (state.python, target.python))
            with suppress(SpecError):
                if not python.python.broken_refinements(before, after):
                    raise self.property_disagreement_error(name, state, holds_in_module=False)

    def require_equal_states(
        self,
        theirs: Mapping[TlaState, str],
        ours: Sequence[_CorrespondingStates],
        source: _CorrespondingStates | None,
        *,
        is_complete: bool,
    ) -> None:
        """Require equal successors of ``source``, or equal initial states. Unless ``ours`` are
        complete, they are a sample."""
        found = dict.fromkeys(x.module for x in ours)
        missing = [x for x in theirs if is_complete and x not in found]
        for state in missing or [x for x in found if x not in theirs]:
            sides = (
                "the module, but not in its import"
                if missing
                else "the import, but not in the module"
            )
            names = self.module.machine.names
            if source is None and missing and self.of.t.narrowing.has_dependent_choice:
                raise TlaError(
                    "a case of the initial predicate chooses from a set that depends on another "
                    f"choice and may be empty\n{self.describe_constants_and_state(None)}",
                    "choose from a constant set, and test the rest in a conjunct",
                    self.source.initial[0][0].at,
                )
            if source is None:
                what = f"this state is initial in {sides}"
                raise self.disagreement_error(
                    what, self.source.initial[0][0].at, _CorrespondingStates((), state)
                )
            changes = [
                f"{name}' = {show(new)}"
                for name, old, new in zip(names, source.module.values, state.values, strict=True)
                if old != new
            ]
            step = " and ".join(changes) or "no change"
            assert self.source.next is not None
            places = (
                self.module.action_source_span(x)
                for x in self.module.successors(source.module)
                if x.target == state
            )
            at = next(places, None) or self.source.next[0].at
            raise self.disagreement_error(f"a step with {step} is possible in {sides}", at, source)

    # ------------------------------------------------------------------------------ errors
    def handle_module_only_error(self, error: TlaError, state: _CorrespondingStates) -> None:
        """Handle an evaluation error that the import does not have. **Errors** TlaError in a proof
        for every size, unless the import declares that it assumes some values to exist."""
        if self.for_every_size and not self.of.t.narrowing.assumes_values and not self.of.omitted:
            raise TlaError(
                f"no proof can exclude this error, which the import does not have: {error.message}"
                f"\n{self.describe_constants_and_state(state)}",
                "guard the expression, or name an INVARIANT that excludes this state",
                error.span,
                error.code,
            )
        place = format_location(error.span or self.source.root.module.at)
        if not any(x.endswith(f" {place}") for x in self.of.t.narrowing.partial):
            self.done.undefined.add(place)

    def property_disagreement_error(
        self, name: str, state: _CorrespondingStates, *, holds_in_module: bool
    ) -> ImportDisagrees:
        claims = (*self.source.invariants, *self.source.properties)
        at = next(claim.at for claim in claims if claim.name == name)
        one, other = ("true", "false") if holds_in_module else ("false", "true")
        return self.disagreement_error(
            f"{name} is {one} in the module, but {other} in its import", at, state
        )

    def disagreement_error(
        self, what: str, at: Span | None = None, state: _CorrespondingStates | None = None
    ) -> ImportDisagrees:
        at = at or self.source.root.module.at
        return ImportDisagrees(
            f"{at}: translation validation failed: {what}\n"
            f"{self.describe_constants_and_state(state)}\n"
            "  This is a bug in ballotproof, so there is no verdict. `ballotproof check` runs the "
            "module without importing it."
        )

    def describe_constants_and_state(self, state: _CorrespondingStates | None) -> str:
        lines = [f"  with {', '.join(self.changed) or 'the configured constants'}"]
        if state is not None:
            lines[0] += ", in the state"
            lines += [
                f"    {name} = {show(x)}" for name, x in self.module.show(state.module).items()
            ]
        return "\n".join(lines)
