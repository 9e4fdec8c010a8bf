"""Translation validation: the evaluator repeats a sample of what the kernel has computed.

For each sampled state the two must give the same steps. The kernel has found that state inside
the constraints, and has let its invariants and the properties of its steps pass; the evaluator must
agree. After a search, each successor that the evaluator admits must be in the store, or one that
SYMMETRY or VIEW identifies with it. The same goes for a sample of the initial states. Last,
the kernel must not accept a perturbed state in which the evaluator finds a property false.

**Source** A. Pnueli, M. Siegel, E. Singerman, "Translation Validation" (TACAS 1998), for the idea.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from functools import partial
from itertools import pairwise
from typing import NamedTuple

from .....spec.lang.errors import InternalError, Span
from ....explore.search import NOT_VALIDATED, LimitReached, StopReason
from ....support.time_limit import GRACE_S
from ....tla.errors import EvaluationError, TlaError
from ....tla.evaluate.evaluator import State
from ....tla.evaluate.registers import REGISTERS
from ....tla.evaluate.strict import BooleanIntegerClash
from ....tla.evaluate.symmetry import make_permuter
from ....tla.evaluate.values import contains, show, values_equal
from ....tla.evaluate.work_budget import (
    BudgetExceeded,
    DeadlineReached,
    check_deadline,
    limit_time,
    limit_work,
    time_left_s,
)
from ....tla.model.loading import NamedFormula
from ....tla.symmetry import locate_first_asymmetric_line
from ....tla.system import TlaState
from ..heap import NotCompilable
from ..kernel import layout
from ..model_kernel import Row
from .cross_check_sample import SampledStateNumbers
from .evaluator_fallback import EvaluatorFallback, Trail
from .graph import StateGraph
from .perturbation import perturb_states
from .probes import KernelStepProbe, PackedStepProbe

__all__ = ["CrossCheck", "SearchCrossCheck"]

RATION, STEPS_FOR_ONE_MORE = 5, 200_000
"""The evaluator's work for one formula, in units of ``limit_work``. An invariant or a
property that needs more is left out. The sample ends early when all have needed twice that."""
FIRST_RATIONS = 40
"""The steps out of the first state may need this many times the ration."""
MOST_SUCCESSORS = 32
"""Of the successors of one state, at most this many are checked one by one."""
MOST_INITIAL = 2000
PERTURBED_PER_STATE = 2

Steps = Sequence[tuple[int, State]]
NativeSteps = Sequence[tuple[int, Row]]


class CrossCheck:
    """Compares the two engines after a run that has found no violation. ``left_out`` names the
    formulas that the evaluator is too slow for. **Errors** InternalError if they disagree."""

    checks_every_target = False
    """Whether the run has checked the invariants of all successors of the states it expanded."""

    def __init__(self, fallback: EvaluatorFallback, transitions: int) -> None:
        self.fallback, self.kernel = fallback, fallback.kernel
        self.machine, self.formulas = self.kernel.machine, self.kernel.formulas
        self.left_out: list[str] = []
        self._ration, self._spent = RATION + transitions // STEPS_FOR_ONE_MORE, 0.0
        self._is_interrupted: Callable[[], bool] | None = None

    @contextmanager
    def within_time_limit(self, is_interrupted: Callable[[], bool] = bool) -> Iterator[None]:
        """Let the time limit and a deferred Ctrl-C end the comparisons of a block, which otherwise
        run to their end. **Errors** LimitReached, KeyboardInterrupt."""
        self._is_interrupted, left_s = is_interrupted, time_left_s()
        try:
            with limit_time(left_s + GRACE_S):
                yield
        except DeadlineReached:
            raise LimitReached(StopReason.TIME, NOT_VALIDATED if left_s else "") from None
        finally:
            self._is_interrupted = None

    def _allow_time(self) -> AbstractContextManager[None]:
        if self._is_interrupted is None:
            return limit_time(None)
        if self._is_interrupted():
            raise KeyboardInterrupt
        check_deadline()
        return nullcontext()

    def compare_within_budget(
        self, comparisons: Iterable[tuple[State, Trail, Callable[[], None]]]
    ) -> None:
        """Run one comparison for each state, until the evaluator has used up its work budget."""
        with suppress(BudgetExceeded):
            for i, (state, trail, compare) in enumerate(comparisons):
                if i > 1 and self._spent > 2 * self._ration:
                    break
                with self.limiting_evaluator_and_reporting_errors(
                    state, 1 if i else FIRST_RATIONS, trail
                ):
                    compare()
                self._spent *= i > 0  # the first state has paid for the constants

    @contextmanager
    def limiting_evaluator_and_reporting_errors(
        self, state: State, rations: int = 1, trail: Trail | None = None
    ) -> Iterator[None]:
        """Run the evaluator where the kernel has met no error. The kernel may skip a part without a
        value; the evaluator's error then counts, if it can follow the ``trail`` to the state."""
        try:
            with (
                self._allow_time(),
                limit_work(rations * self._ration) as used,
                self.machine.translating_errors(),
            ):
                yield
                self._spent += used()
        except BooleanIntegerClash:
            pass  # the evaluator cannot hold TRUE and 1 in one set
        except EvaluationError as error:
            if not isinstance(error.__cause__, RecursionError):
                if not state or (trail is not None and self._evaluator_can_replay(trail)):
                    self.fallback.trail = trail or list
                    raise
                what = f"the evaluator finds an error ({error.message}), native code none"
                raise self.disagreement_error(what, state, error.span) from error

    def _evaluator_can_replay(self, trail: Trail) -> bool:
        """Whether the evaluator takes every step of a path."""
        successors = self.machine.compile_successor_function()[0]
        with suppress(EvaluationError), limit_time(None), self.machine.translating_errors():
            for state, target in pairwise(trail()):
                REGISTERS["level"] = state.level
                if not any(values_equal(target.values, x) for _, x in successors(state.values)):
                    return False
            return True
        return False

    def disagreement_error(
        self, what: str, state: State, at: Span | None
    ) -> TlaError | InternalError:
        """Return the error to raise."""
        if self.kernel.heap.conflated:
            return BooleanIntegerClash(state)
        where = "" if at is None or at.file.startswith("<") else f" at {at}"
        shown = f"\nin the state {self.format_state(state)}" if state else ""
        return InternalError(
            f"native code and the evaluator disagree{where}: {what}{shown}\n"
            "`--engine interpret` checks the model with the evaluator alone"
        )

    def format_state(self, state: State) -> str:
        pairs = zip(self.machine.names, state, strict=True)
        return " /\\ ".join(f"{name} = {show(value)}" for name, value in pairs)

    @property
    def span_of_next_action(self) -> Span | None:
        step = self.machine.model.next
        return step and step[0].at

    def compare_state(
        self, state: TlaState, native_steps: Callable[[], NativeSteps | None], *, expanded: bool
    ) -> NativeSteps:
        """Compare the properties and the steps of a state within the constraints, and return the
        steps. If it was ``expanded``, it must be no deadlock."""
        kernel, values = self.kernel, state.values
        kernel.set_tlcget_levels(state.level, state.level + 1)
        self.require_formulas_true_in_evaluator(kernel.invariants, values)
        self.require_formulas_true_in_evaluator(self.machine.model.constraints, values)
        numbers = kernel.program.action_numbers
        steps = [
            (numbers[label], x) for label, x in self.machine.compile_successor_function()[0](values)
        ]
        native = native_steps()
        if native is not None:
            self._require_same_steps(values, steps, [(a, kernel.decode(x)) for a, x in native])
        if expanded and self.fallback.claims.deadlock and not steps:
            raise self.disagreement_error(
                "only the evaluator finds a deadlock", values, self.span_of_next_action
            )
        return [(a, kernel.encode(x)) for a, x in steps] if native is None else native

    def require_formulas_true_in_evaluator(
        self, claims: Sequence[NamedFormula], *states: State
    ) -> None:
        """Evaluate formulas that native code has taken to be true of a state, or of a step."""
        steps = len(states) > 1
        claims = [c for c in claims if c.name not in self.left_out]
        if not claims:
            return
        try:
            with limit_work(self._ration) as used:
                true = self.machine.compile_conjunction(claims, steps=steps)(*states) is True
                self._spent += used()
        except BudgetExceeded:
            if len(claims) == 1:
                self.left_out.append(claims[0].name)
                return
            true = False
        if not true and len(claims) == 1:
            to = f" of the step to {self.format_state(states[1])}" if steps else ""
            what = f"only the evaluator finds {claims[0].name} false{to}"
            raise self.disagreement_error(what, states[0], claims[0].at)
        for claim in () if true else claims:
            self.require_formulas_true_in_evaluator([claim], *states)

    def _require_same_steps(self, state: State, steps: Steps, native: Steps) -> None:
        for who, ours, theirs in (("the evaluator", steps, native), ("native code", native, steps)):
            known = set(theirs)
            if ours is native and len(known) == len(native):
                break  # each of them has just been matched
            for step in ours:
                if not contains(known, step) and not any(values_equal(step, x) for x in theirs):
                    name = self.kernel.actions[step[0]]
                    at = next(
                        x.at for x in self.machine.compile_successor_function()[1] if x.name == name
                    )
                    what = f"only {who} has a step of {name} to {self.format_state(step[1])}"
                    at_source = self.span_of_next_action if at.file.startswith("<") else at
                    raise self.disagreement_error(what, state, at_source)

    def compare_steps(self, state: TlaState, steps: NativeSteps) -> Iterator[Row]:
        """Compare the properties of some steps of an expanded state, and yield the targets that the
        constraints admit."""
        formulas, targets = self.formulas, [*dict.fromkeys(row for _, row in steps)]
        for row in targets[:: 1 + len(targets) // MOST_SUCCESSORS]:
            target = self.kernel.decode(row)
            REGISTERS["level"] = state.level
            self.require_formulas_true_in_evaluator(self.kernel.step_claims, state.values, target)
            allowed = formulas.allowed is None or formulas.allowed(state.values, target) is True
            REGISTERS["level"] = state.level + 1
            if allowed and (formulas.within is None or formulas.within(target) is True):
                yield row
            elif self.checks_every_target or not allowed:
                self.require_formulas_true_in_evaluator(self.kernel.invariants, target)

    def compare_on_perturbed_states(self, states: Sequence[State]) -> None:
        """Compare the properties where they are false, for as long as the work budget lasts."""
        kernel, self._spent = self.kernel, 0.0
        if kernel.holds is None and kernel.steps_hold is None:
            return
        kernel.set_tlcget_levels(1, 1)
        formulas = map(kernel.term_of_formula, (kernel.holds, kernel.steps_hold))
        for state, changed in perturb_states(states, formulas, PERTURBED_PER_STATE * len(states)):
            if self._spent > self._ration:
                break
            with suppress(NotCompilable):
                self._require_false_in_native_code(kernel.invariants, layout.HOLDS, changed)
                self._require_false_in_native_code(
                    kernel.step_claims, layout.STEP_HOLDS, state, changed
                )

    def _require_false_in_native_code(
        self, claims: Sequence[NamedFormula], register: int, *states: State
    ) -> None:
        """Native code must not find a formula true that the evaluator finds false, nor the
        conjunction of all, which is in the ``register``."""
        kernel, steps = self.kernel, len(states) > 1
        values = [(claim, self._try_to_evaluate(claim, states)) for claim in claims]
        for claim in [claim for claim, value in values if value is False]:
            own = kernel.term_of_formula(self.machine.compile_conjunction([claim], steps=steps))
            nodes = [kernel.program.compile_boolean_operand(own)]
            nodes += [kernel.words[register]] * all(value is not None for _, value in values)
            rows = kernel.encode(states[0]), kernel.encode(states[-1])
            if any(kernel.formula_holds_on_step(node, *rows) for node in nodes):
                to = f" of the step to {self.format_state(states[1])}" if steps else ""
                what = (
                    f"only the evaluator finds {claim.name} false{to}, which need not be reachable"
                )
                raise self.disagreement_error(what, states[0], claim.at)

    def _try_to_evaluate(self, claim: NamedFormula, states: Sequence[State]) -> bool | None:
        """Return the value of a formula in states that may make no sense; None if it has none."""
        if claim.name in self.left_out:
            return None
        formula = self.machine.compile_conjunction([claim], steps=len(states) > 1)
        try:
            with self._allow_time(), limit_work(1) as used, self.machine.translating_errors():
                try:
                    return formula(*states) is True
                finally:
                    self._spent += used()
        except (BudgetExceeded, TlaError):
            return None

    def compare_liveness_marks(
        self,
        what: str,
        at: Span,
        agrees: Callable[[int, State], bool],
        nodes: Iterable[tuple[int, State]],
    ) -> None:
        """Compare what the kernel has noted for a formula in some nodes of the liveness graph."""
        with suppress(BudgetExceeded):
            for number, state in nodes:
                with self.limiting_evaluator_and_reporting_errors(state):
                    if not agrees(number, state):
                        raise self.disagreement_error(
                            f"they give {what} different values", state, at
                        )

    def compare_random_walk_step(
        self, state: TlaState, steps: NativeSteps, drawn: tuple[int, Row] | None
    ) -> None:
        """Compare what a random walk has done in a state with these steps: it has taken the step
        ``drawn``, or else has ended because the constraints admit none."""
        what = ""
        if drawn is None:
            if any(True for _ in self.compare_steps(state, steps)):
                what = "native code ends a walk that can continue"
        elif drawn not in steps or not [*self.compare_steps(state, [drawn])]:
            target = self.format_state(self.kernel.decode(drawn[1]))
            what = f"only native code draws a step of {self.kernel.actions[drawn[0]]} to {target}"
        else:
            self.require_formulas_true_in_evaluator(
                self.kernel.invariants, self.kernel.decode(drawn[1])
            )
        if what:
            raise self.disagreement_error(what, state.values, self.span_of_next_action)


class _ExpectedState(NamedTuple):
    """A state that must be in the store, as a ``row`` of the store. It is a successor of the state
    numbered ``source``, or else initial."""

    row: bytes
    state: TlaState
    source: int | None


class SearchCrossCheck(CrossCheck):
    """Also compares the store of a search. ``checked`` are the numbers of the compared states."""

    checks_every_target = True

    def __init__(
        self,
        fallback: EvaluatorFallback,
        transitions: int,
        probe: KernelStepProbe,
        graph: StateGraph | None,
    ) -> None:
        super().__init__(fallback, transitions)
        self.probe, self.stored, self.graph = probe, probe.stored, graph
        self.checked: list[int] = []
        self._exchanges = [make_permuter(exchange) for exchange in self.formulas.group]
        self._lookups: list[_ExpectedState] = []

    def run(self, sample: SampledStateNumbers, initial: int | None) -> None:
        """``initial`` is the number of initial states, if all of them are stored."""
        stored = self.stored
        self.compare_within_budget(
            (
                stored.state(number).values,
                partial(stored.path, number),
                partial(self._compare_stored_state, number, expanded=number < sample.expanded_end),
            )
            for number in sample.inside
        )
        outside = [*map(stored.row, sample.outside)]
        with suppress(BudgetExceeded):
            for row in (
                *outside,
                *self.probe.sample_rows_outside_constraints(len(sample.inside) // 4 + 1),
            ):
                with self.limiting_evaluator_and_reporting_errors(state := self.kernel.decode(row)):
                    self._compare_state_outside_constraints(state)
        if initial is not None:
            with suppress(BudgetExceeded), self.limiting_evaluator_and_reporting_errors((), 0):
                self._compare_initial_states(len(sample.inside), initial)
        self._require_queued_states_in_store()
        self.compare_on_perturbed_states([stored.state(number).values for number in self.checked])

    def _compare_stored_state(self, number: int, *, expanded: bool) -> None:
        state = self.stored.state(number)
        steps = self.compare_state(state, partial(self.probe.steps, number), expanded=expanded)
        if expanded and isinstance(self.probe, PackedStepProbe):
            self._compare_packed_successors(self.probe, state.values, steps)
        elif expanded:
            for row in self.compare_steps(state, steps):
                self._queue_state_for_store_lookup(row, state.level + 1, number)
        self.checked.append(number)

    def _compare_state_outside_constraints(self, state: State) -> None:
        if self.machine.x.asks_level:
            return  # a packed state does not say at which level it was found
        self.require_formulas_true_in_evaluator(self.kernel.invariants, state)
        if self.formulas.within(state) is True:
            claim = self.machine.model.constraints[0]
            raise self.disagreement_error(
                "only native code finds a constraint false", state, claim.at
            )

    def _compare_packed_successors(
        self, probe: PackedStepProbe, state: State, steps: NativeSteps
    ) -> None:
        if not (steps and probe.has_steps):
            return
        if probe.count_unstored_targets():
            raise self.disagreement_error(
                "native code has left out a successor", state, self.span_of_next_action
            )
        for step, (_, row) in enumerate(steps[:MOST_SUCCESSORS] if self._exchanges else ()):
            image, target = (
                (len(self.checked) + step) % len(self._exchanges),
                self.kernel.decode(row),
            )
            permuted = self.kernel.decode(probe.permuted_target(step, image + 1))
            if not values_equal(permuted, self._exchanges[image](target)):
                what = f"native code applies SYMMETRY wrongly to {self.format_state(target)}"
                raise self.disagreement_error(what, state, self.machine.model.symmetry[0].at)

    def _compare_initial_states(self, most: int, stored: int) -> None:
        """Expect some of the initial states that the evaluator lists quickly in the store."""
        formulas, states = self.formulas, list[State]()

        def add(state: State) -> None:
            states.append(state)
            if len(states) > MOST_INITIAL:
                raise BudgetExceeded

        self.kernel.set_tlcget_levels(1, 1)
        with suppress(BudgetExceeded):
            self.machine.compile_initial()(add)
        merged = formulas.within or formulas.view or formulas.group
        if merged or len(set(states)) <= stored:  # otherwise one is missing for sure
            states = states[:: -1 - len(states) // max(most, 1)]
        for state in states:
            if formulas.within is None or formulas.within(state) is True:
                self._queue_state_for_store_lookup(self.kernel.encode(state), 1, None)
            else:
                self.require_formulas_true_in_evaluator(self.kernel.invariants, state)

    # ---------------------------------------------------------------------------- the store
    def _queue_state_for_store_lookup(self, row: Row, level: int, source: int | None) -> None:
        if (stored := self.kernel.encode_row_for_store(row)) is not None:
            self._lookups.append(
                _ExpectedState(stored, TlaState(self.kernel.decode(row), level), source)
            )

    def _require_queued_states_in_store(self) -> None:
        """Look the expected states up together, which reads the disk only once."""
        numbers = self.stored.shard.find_state_numbers([lookup.row for lookup in self._lookups])
        for lookup, number in zip(self._lookups, numbers, strict=True):
            with (
                suppress(BudgetExceeded),
                self.limiting_evaluator_and_reporting_errors(lookup.state.values),
            ):
                if number < 0 or self.stored.is_outside_constraint(number):
                    self._report_missing_state(lookup)
                else:
                    self._compare_looked_up_state(lookup, number)

    def _values_of_parent_state(self, lookup: _ExpectedState) -> State:
        return () if lookup.source is None else self.stored.state(lookup.source).values

    def _report_missing_state(self, lookup: _ExpectedState) -> None:
        model = self.machine.model
        if (
            self.formulas.group
            and model.constraints
            and locate_first_asymmetric_line(self.formulas)
        ):
            return  # the constraints may exclude the state that stands for this one
        claims = (*model.action_constraints, *model.constraints)
        origin = model.initial[0][0].at if lookup.source is None else self.span_of_next_action
        what = f"native code has left out {self.format_state(lookup.state.values)}"
        at = claims[0].at if claims else origin
        raise self.disagreement_error(what, self._values_of_parent_state(lookup), at)

    def _compare_looked_up_state(self, lookup: _ExpectedState, number: int) -> None:
        model, target, graph = self.machine.model, lookup.state.values, self.graph
        if self.stored.has_full_state(number):
            found = self.stored.state(number)
            if not self._have_same_key(lookup.state, found):
                what = f"native code takes {self.format_state(found.values)} for the same state"
                claim = model.view or next(iter(model.symmetry), None)
                raise self.disagreement_error(what, target, claim.at if claim else None)
        if graph is not None and lookup.source is not None:
            if number not in map(graph.target, graph.edges(lookup.source)):
                what = f"the graph of native code lacks the step to {self.format_state(target)}"
                raise self.disagreement_error(
                    what, self._values_of_parent_state(lookup), self.span_of_next_action
                )

    def _have_same_key(self, state: TlaState, stored: TlaState) -> bool:
        """Whether VIEW and SYMMETRY take two states for the same."""
        formulas, seen = self.formulas, []
        for each in (state, stored):
            REGISTERS["level"] = each.level
            seen.append(each.values if formulas.view is None else formulas.view(each.values))
        ours, theirs = seen
        if values_equal(ours, theirs):
            return True
        if formulas.orbits is not None:
            return formulas.orbits.representative(ours) in formulas.orbits.possible_representatives(
                theirs
            )
        return any(values_equal(exchange(ours), theirs) for exchange in self._exchanges)
