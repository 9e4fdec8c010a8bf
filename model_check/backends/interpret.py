"""The interpreter engine: a model as a transition system, run by Python generated from its IR.

The source is generated and compiled once for each model (:mod:`.python`). A state is a tuple of
cells, and every query about it is a call of a generated function. A run-time error in such a
function is explained by running the same state in plain Python.
"""

from __future__ import annotations

import itertools
import linecache
import warnings
from collections.abc import Callable, Collection, Container, Hashable, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import cached_property, lru_cache, partial
from operator import itemgetter
from types import CodeType
from typing import TYPE_CHECKING, Any, NoReturn, cast

from ...spec.lang.classes import dataclass
from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import InternalError, Span, SpecError
from ...spec.lang.execute import Execution, Snapshot
from ...spec.lang.long_loops import is_loop_limit, loops_end
from ...spec.lang.mistakes import none_used
from ...spec.lang.model import Model
from ...spec.lang.nodes.description import is_cluster
from ...spec.lang.protocol import Protocol
from ..explore.system import GuardStatistics, LivenessInstance, State, TemporalOperator, Transition
from ..ir import nodes as n
from ..ir.show import show_stmt
from ..ir.wellformed import LoweringStage, check_wellformed
from ..passes.inline import inline
from ..passes.inline_effects import inline_effects
from ..passes.memoise import memoise_per_spec
from ..passes.premise import extract_vacuity_premise
from ..passes.strict_quantifiers import order_dependent_spans
from .codec import Codec, all_record_sorts
from .prelude import UnexpectedNoneError
from .python import GeneratedFunction, GeneratedModule, emit_module
from .state_layout import StateLayout
from .successor_cache import SuccessorCache
from .value_bounds import BoundsChecker

if TYPE_CHECKING:
    from .symmetry import SymmetryGroup

__all__ = ["Interpreter", "execute_generated_source", "generated_source"]

Kind = n.PropertyKind


def generated_source(spec: n.Spec, model: Model) -> str:
    """Return the Python source that the interpreter runs for this model."""
    return Interpreter(spec, model).source


class Interpreter:
    """A :class:`~..explore.system.System`: the transition system of one model.

    **In** a specification from the front end, and the model it was translated for. States are
    opaque tuples of cells; :meth:`encode` and :meth:`decode` convert from and to snapshots of plain
    Python.
    """

    key: Callable[[State], Hashable] | None = None
    start_states: Sequence[State] | None = None
    """Reachable states from which searches start, if a reduction has replaced the initial ones."""

    def __init__(
        self,
        spec: n.Spec,
        model: Model,
        *,
        refined_by: Interpreter | None = None,
        protocol: type[Protocol] | None = None,
    ) -> None:
        self.model = model
        self.protocol = model.protocol if protocol is None else protocol
        self.read = spec
        self.spec = _inline_effects_and_check_wellformed(spec)
        universe = None if refined_by is None else refined_by.codec.universe
        records = all_record_sorts(spec) if refined_by is None else refined_by.codec.records
        self.codec: Codec = Codec(
            self.spec, model, protocol=self.protocol, universe=universe, records=records
        )
        self.cells = StateLayout(self.spec, self.codec)
        self._bounds = BoundsChecker(self.spec, self.cells, model if refined_by is None else None)
        self._abstract = {
            r.name: self._build_abstract_spec_interpreter(r) for r in self.spec.refinements
        }
        premises = _invariant_premises(self.spec)
        cells_of = {name: abstract.cells for name, abstract in self._abstract.items()}
        self._emit = partial(emit_module, self.spec, self.codec, self.cells, premises, cells_of)
        self._emitted: GeneratedModule = self._emit()
        self._functions = self._execute_generated_module(self._emitted)
        self._initial = self._compiled_function(self._emitted.initial)
        self._successors = self._compiled_function(self._emitted.successors)
        self._actions = SuccessorCache(
            [(self._compiled_function(x), x.cells) for x in self._emitted.actions],
            len(self.cells.all_cells),
        )

        self.actions = tuple(a.name for a in self.spec.actions)
        self.invariants = self._property_names(Kind.INVARIANT)
        self.step_invariants = self._property_names(Kind.STEP_INVARIANT)
        self.reachables = self._property_names(Kind.REACHABLE)
        self.refinements = tuple(r.name for r in self.spec.refinements)
        self._long_run = {p.name: p for p in self.spec.properties if p.kind in n.LIVENESS}
        self.liveness = tuple(self._long_run)
        self._constraints = self._property_names(Kind.CONSTRAINT)
        self._terminals = self._property_names(Kind.TERMINAL)
        self._of_states, self._of_steps = _QueryCounter(), _QueryCounter()
        self._asked = {
            name: self._make_memo_table(routine, of_steps=name in self.step_invariants)
            for name, routine in self._emitted.properties.items()
            if name not in self._long_run
        }
        self._liveness_values: dict[LivenessInstance, tuple[_AdaptiveMemoTable, _QueryCounter]] = {}
        self._premises = {
            name: self._make_memo_table(routine) for name, routine in self._emitted.premises.items()
        }
        self._images = {
            name: self._make_memo_table(routine) for name, routine in self._emitted.images.items()
        }
        self._state_checks = [
            (name, self._asked[name].before, self._asked[name]) for name in self.invariants
        ]
        self._step_checks = [
            (name, self._asked[name].before, self._asked[name].after, self._asked[name])
            for name in self.step_invariants
        ]
        self._refinement_checks = [
            (name, self._images[name].before, self._make_refinement_step_checker(name))
            for name in self.refinements
        ]
        self._abstract_steps: dict[str, dict[State, frozenset[State]]] = {
            name: {} for name in self.refinements
        }
        self._abstract_initial: dict[str, frozenset[State]] = {}

    @property
    def source(self) -> str:
        """The generated Python source, tidied for display."""
        return self._emit(counting=True).shown()

    @property
    def text(self) -> str:
        """The generated source as it runs: with all its parentheses, and without guard counters."""
        return self._emitted.text

    @cached_property
    def inlined_spec(self) -> n.Spec:
        """The specification with all helpers inlined, except those that are too large."""
        return inline(self.spec, sparing=True)

    def _execute_generated_module(self, emitted: GeneratedModule) -> dict[str, Any]:
        """Compile a generated module. A helper depends only on the few cells that it is given, so
        one with a loop gets an LRU cache."""
        result = execute_generated_source(
            emitted.text, self.spec, self.model.name + ", counted" * bool(emitted.counters)
        )
        for helper in emitted.looping:
            result[helper.name] = lru_cache(HELPER_CACHE_SIZE)(result[helper.name])
        return result

    def replace_helper(self, name: str, function: Callable[..., Any]) -> None:
        """Replace a helper that reads no state by ``function``."""
        if name in self._emitted.helpers:
            self._functions[self._emitted.helpers[name].name] = function

    @cached_property
    def _actions_with_guard_counters(self) -> dict[str, Callable[..., None]]:
        actions = replace(self.spec, properties=(), refinements=())
        emitted = emit_module(actions, self.codec, self.cells, {}, {}, counting=True)
        result = self._execute_generated_module(emitted)
        return {name: result[routine.name] for name, routine in emitted.counters.items()}

    def _make_memo_table(
        self, routine: GeneratedFunction, *, of_steps: bool = False
    ) -> _AdaptiveMemoTable:
        tally = self._of_steps if of_steps else self._of_states
        return _AdaptiveMemoTable(
            self._compiled_function(routine), routine, tally, of_steps=of_steps
        )

    def _property_names(self, kind: Kind) -> tuple[str, ...]:
        return tuple(p.name for p in self.spec.properties_of_kind(kind))

    def _compiled_function(self, routine: GeneratedFunction) -> Callable[..., Any]:
        return cast("Callable[..., Any]", self._functions[routine.name])

    def _build_abstract_spec_interpreter(self, r: n.Refinement) -> Interpreter:
        """Build the interpreter of a refinement's abstract protocol, with the same universe."""
        method = getattr(self.protocol, r.name)
        abstract: type[Protocol] = method.__abstract__
        steps = replace(r.abstract, properties=(), refinements=())
        return Interpreter(steps, self.model, refined_by=self, protocol=abstract)

    # ------------------------------------------------------------------------------ states
    def encode(self, snapshot: Snapshot) -> State:
        """Convert a snapshot of plain Python to a state."""
        return self.cells.encode(snapshot)

    def decode(self, state: State) -> Snapshot:
        """Convert a state to a snapshot of plain Python."""
        return self.cells.decode(_cast_state_to_cell_tuple(state))

    def show(self, state: State) -> Mapping[str, Any]:
        return self.codec.decode_for_display(
            self.cells.cells_to_fields(_cast_state_to_cell_tuple(state))
        )

    def arguments_by_name(self, transition: Transition) -> Mapping[str, Any]:
        action = next(a for a in self.spec.actions if a.name == transition.action)
        return {
            p.name: self.codec.decode(p.sort, x)
            for p, x in zip(action.parameters, transition.arguments, strict=True)
        }

    def symmetry(self) -> SymmetryGroup:
        """Return the symmetry group of this model."""
        from .symmetry import SymmetryGroup  # noqa: PLC0415  # loaded on demand

        return SymmetryGroup(self.spec, self.codec, self.cells)

    # ------------------------------------------------------------------------------- steps
    def initial(self) -> Sequence[State]:
        return list(self.start_states or self.declared_initial_states)

    @cached_property
    def declared_initial_states(self) -> Sequence[State]:
        """The states that ``init`` yields."""
        try:
            states = list(dict.fromkeys(self._initial()))
        except Exception as error:
            self._raise_explained_error(error, lambda plain: list(plain.initial()))
        if self._bounds.has_bounds and not all(map(self._bounds.is_within_bounds, states)):
            beyond = InternalError("engines disagree on the bounds of the model")
            self._raise_explained_error(beyond, lambda plain: list(plain.initial()))
        return states

    def successors(self, state: State) -> Sequence[Transition]:
        try:
            steps: list[Transition] = self._successors(state)
        except Exception as error:
            self._raise_explained_error(
                error, partial(_compute_successors_in_plain_python, self.decode(state))
            )
        if self._bounds.has_bounds and not all(
            self._bounds.is_within_bounds(_cast_state_to_cell_tuple(t.target)) for t in steps
        ):
            beyond = InternalError("engines disagree on the bounds of the model")
            self._raise_explained_error(
                beyond, partial(_compute_successors_in_plain_python, self.decode(state))
            )
        return steps

    def successor_tuples(self, state: State) -> Sequence[tuple[str, Any, State]]:
        """Return the successors as plain (action, arguments, target) tuples, which is much
        faster."""
        try:
            steps = self._actions.successors_of(state)
        except Exception:
            return self.successors(state)  # which explains the error
        if self._bounds.has_bounds and not all(
            self._bounds.is_within_bounds(_cast_state_to_cell_tuple(t[2])) for t in steps
        ):
            return self.successors(state)
        return steps

    # -------------------------------------------------------------------------- properties
    def is_within_constraints(self, state: State) -> bool:
        return not self._constraints or not self._false_properties(state, self._constraints)

    def is_terminal(self, state: State) -> bool:
        return any(not self._false_properties(state, (name,)) for name in self._terminals)

    def broken_invariants(self, state: State, only: Container[str] | None = None) -> Sequence[str]:
        self._of_states.count += 1
        broken: list[str] = []
        name = ""
        try:
            for name, before, known in self._state_checks:
                if (only is None or name in only) and not known[before(state)]:
                    broken.append(name)
        except Exception as error:
            self._raise_explained_error(
                error, partial(_evaluate_property_in_plain_python, name, self.decode(state), None)
            )
        return broken

    def all_states_satisfy_invariants(
        self, states: Collection[State], invariants: Iterable[str]
    ) -> bool:
        """Return whether these invariants and the constraints hold in all states without an
        error."""
        self._of_states.count += len(states)
        asked = (self._asked[name] for name in (*self._constraints, *invariants))
        try:
            return all(all(map(x.__getitem__, map(x.before, states))) for x in asked)
        except Exception:
            return False

    def satisfied_reachability_properties(
        self, state: State, names: Iterable[str]
    ) -> Sequence[str]:
        names = tuple(names)
        false = self._false_properties(state, names)
        return [name for name in names if name not in false]

    def _false_properties(self, state: State, names: Sequence[str]) -> list[str]:
        """Return those of the named properties that are false in a state."""
        false = []
        name = ""
        try:
            for name in names:
                known = self._asked[name]
                if not known[known.before(state)]:
                    false.append(name)
        except Exception as error:
            self._raise_explained_error(
                error, partial(_evaluate_property_in_plain_python, name, self.decode(state), None)
            )
        return false

    def broken_step_invariants(
        self, state: State, target: State, only: Container[str] | None = None
    ) -> Sequence[str]:
        self._of_steps.count += 1
        broken: list[str] = []
        name = ""
        try:
            for name, before, after, known in self._step_checks:
                if (only is None or name in only) and not known[before(state), after(target)]:
                    broken.append(name)
        except Exception as error:
            self._raise_explained_error(
                error,
                partial(
                    _evaluate_property_in_plain_python,
                    name,
                    self.decode(state),
                    self.decode(target),
                ),
            )
        return broken

    def step_property_projection(self, names: Iterable[str]) -> Callable[[State], Hashable] | None:
        """Return the projection of a state to what these step invariants and refinements read, or
        None if they read all of it."""
        routines = self._emitted.properties | self._emitted.images
        read = {c for name in names for c in (*routines[name].cells, *routines[name].after)}
        return (
            _make_cell_getter(tuple(sorted(read)))
            if len(read) < len(self.cells.all_cells)
            else None
        )

    def invariants_with_premise(self) -> Sequence[str]:
        return tuple(self._premises)

    def invariants_with_true_premise(self, state: State, names: Iterable[str]) -> Sequence[str]:
        found = []
        for name in names:
            known = self._premises[name]
            try:
                if known[known.before(state)]:
                    found.append(name)
            except Exception:
                # The invariant raises the same error, and it is evaluated in every state.
                self._false_properties(state, (name,))
        return found

    # ---------------------------------------------------------------------------- liveness
    def liveness_instances(self, name: str) -> Sequence[LivenessInstance]:
        p = self._long_run[name]
        domains = [self.codec.all_values(x.sort) for x in p.parameters]
        form = TemporalOperator(p.kind.value)
        return [LivenessInstance(name, form, chosen) for chosen in itertools.product(*domains)]

    def evaluate_premise_and_conclusion(
        self, claim: LivenessInstance, state: State
    ) -> tuple[bool, bool]:
        if claim not in self._liveness_values:
            routine, tally = self._emitted.properties[claim.name], _QueryCounter()
            function = partial(self._compiled_function(routine), *claim.arguments)
            result = _AdaptiveMemoTable(function, routine, tally, of_steps=False)
            self._liveness_values[claim] = (result, tally)
        known, tally = self._liveness_values[claim]
        tally.count += 1
        try:
            found = known[known.before(state)]
        except Exception as error:
            arguments = tuple(self.liveness_arguments_by_name(claim).values())
            snapshot = self.decode(state)
            self._raise_explained_error(
                error, lambda plain: plain.judge(claim.name, arguments, snapshot)
            )
        return found if claim.form is TemporalOperator.LEADS_TO else (True, found)

    def liveness_arguments_by_name(self, claim: LivenessInstance) -> Mapping[str, Any]:
        parameters = self._long_run[claim.name].parameters
        return {
            p.name: self.codec.decode(p.sort, x)
            for p, x in zip(parameters, claim.arguments, strict=True)
        }

    # ------------------------------------------------------------------------- refinements
    def broken_initial_refinements(self, state: State) -> Sequence[str]:
        broken = []
        for name in self.refinements:
            if name not in self._abstract_initial:
                self._abstract_initial[name] = frozenset(self._abstract[name].initial())
            if self._abstract_state(name, state) not in self._abstract_initial[name]:
                broken.append(name)
        return broken

    def broken_refinements(self, state: State, target: State) -> Sequence[str]:
        broken: list[str] = []
        name = ""
        try:
            for name, before, known in self._refinement_checks:
                seen, then = before(state), before(target)
                if seen != then and not known[seen, then]:
                    broken.append(name)
        except Exception as error:
            states = [self.decode(state), self.decode(target)]
            self._raise_explained_error(error, lambda plain: [plain.image(name, s) for s in states])
        return broken

    def _make_refinement_step_checker(self, name: str) -> _AdaptiveMemoTable:
        """Return the memoised test that a step is a step of the abstract system or stutters there.
        It is a function of the cells that the refinement reads, before and after."""
        routine = self._emitted.images[name]
        images = self._images[name]
        split = len(routine.cells)

        def is_abstract_step(*cells: Any) -> bool:
            first, second = cells[:split], cells[split:]
            before = images[first if split != 1 else first[0]]
            after = images[second if split != 1 else second[0]]
            return bool(before == after or after in self._abstract_successors(name, before))

        both = replace(routine, after=routine.cells)
        return _AdaptiveMemoTable(is_abstract_step, both, self._of_steps, of_steps=True)

    def abstract_state(self, name: str, state: State) -> Mapping[str, Any]:
        return self._abstract[name].show(self._abstract_state(name, state))

    def _abstract_state(self, name: str, state: State) -> State:
        known = self._images[name]
        try:
            image: State = known[known.before(state)]
        except Exception as error:
            self._raise_explained_error(error, lambda plain: plain.image(name, self.decode(state)))
        return image

    def _abstract_successors(self, name: str, state: State) -> frozenset[State]:
        known = self._abstract_steps[name]
        if state not in known:
            if len(known) >= MAX_MEMO_ENTRIES:
                known.clear()
            known[state] = frozenset(
                map(itemgetter(2), self._abstract[name].successor_tuples(state))
            )
        return known[state]

    # -------------------------------------------------------------------------- diagnosis
    def guard_statistics_of_action(
        self, action: str, states: Iterable[State]
    ) -> Sequence[GuardStatistics]:
        count = self._actions_with_guard_counters[action]
        guards = self._emitted.guards[action]
        asked, held = [0] * len(guards), [0] * len(guards)
        for state in states:
            try:
                count(state, asked, held)
            except Exception as error:
                self._raise_explained_error(
                    error, partial(_compute_successors_in_plain_python, self.decode(state))
                )
        # A guard after an early return is in the IR once for each path that leads to it.
        counts: dict[Hashable, GuardStatistics] = {}
        for i, guard in enumerate(guards):
            text = _guard_source_text(guard)
            before = counts.get((guard.span, text), GuardStatistics(guard.span.line, text, 0, 0))
            counts[guard.span, text] = replace(
                before, asked=before.asked + asked[i], held=before.held + held[i]
            )
        return list(counts.values())

    def _raise_explained_error(
        self, error: Exception, run: Callable[[Execution], object]
    ) -> NoReturn:
        """Explain an exception of generated code by raising the SpecError that plain Python raises
        for the same call. **Errors** InternalError if plain Python raises none."""
        if isinstance(error, SpecError):
            raise error
        try:
            run(self._plain_python_execution())
        except SpecError as found:  # for a stored None, plain Python knows only the method
            if is_loop_limit(found) and is_cluster(self.model.protocol):
                found.is_stricter = loops_end(lambda: run(self._plain_python_execution()))
            if not isinstance(error, UnexpectedNoneError) or found.code != "BP505":
                raise
        if isinstance(error, UnexpectedNoneError):
            if any(f.span == Span(*error.args) for f in self.spec.functions):  # a dict's lookup
                self._raise_if_normal_form_is_stricter()
            raise none_used(Span(*error.args)) from None
        self._raise_if_normal_form_is_stricter()
        self.raise_if_set_order_matters()
        raise InternalError(
            f"engines disagree: the interpreter fails with {type(error).__name__}: {error}, "
            "and plain Python does not"
        ) from error

    def _raise_if_normal_form_is_stricter(self) -> None:
        for at in self.spec.stricter_methods:
            error = SpecError(
                Diagnostic.EXPRESSION.code,
                "translated code has an error in this method, where Python has none",
                "let a recursion or a count end within 32 rounds, test a key with `in`, limit an "
                "exponent with `min`, and give each sorted value a key of its own",
                at,
            )
            error.is_stricter = True
            raise error from None

    def raise_if_set_order_matters(self) -> None:
        """Explain an error that only one of two engines raises, if they may differ in the order
        in which they take the elements of a set. **Errors** BP519 in that case."""
        if places := order_dependent_spans(self.inlined_spec):
            lines = ", ".join(str(at) for at in places[1:])
            others = f"; or else {lines}" if lines else ""
            raise Diagnostic.ERROR_IN_SOME_ORDER.error(places[0], others=others) from None

    def _plain_python_execution(self) -> Execution:
        from .plain_python import make_execution  # noqa: PLC0415  # only after an error

        restarts = any(a.added == "restarts" for a in self.spec.actions)
        model = replace(self.model, restarts=self.model.restarts or int(restarts))
        return make_execution(self.protocol, model, self.codec.universe, restarts=restarts)


# --------------------------------------------------------------------------------- memoisation
MAX_MEMO_ENTRIES = 1 << 18
INITIAL_MEMO_ENTRIES = 1 << 15
HELPER_CACHE_SIZE = 1 << 12


@dataclass
class _QueryCounter:
    """The number of states, or steps, that have been queried."""

    count: int = 0


class _AdaptiveMemoTable(dict[Hashable, Any]):
    """An adaptive memo table for a function of some cells of a state.

    ``known[known.before(state)]`` is the function's value, and ``known[known.before(state),
    known.after(target)]`` that of a function of a step. Most properties read few fields, and most
    steps leave those unchanged, so most calls are hits. If the hit rate is low, the table stops
    storing values.
    """

    def __init__(
        self,
        function: Callable[..., Any],
        routine: GeneratedFunction,
        tally: _QueryCounter,
        *,
        of_steps: bool,
    ) -> None:
        super().__init__()
        self._function = function
        self._tally = tally
        self._of_steps = of_steps
        self._limit = INITIAL_MEMO_ENTRIES
        self._pays = True
        self._cells, self._cells_after = len(routine.cells), len(routine.after)
        self.before = _make_cell_getter(routine.cells)
        self.after = _make_cell_getter(routine.after)

    def __missing__(self, key: Any) -> Any:
        before, after = key if self._of_steps else (key, ())
        first = before if self._cells > 1 else (before,) * self._cells
        second = after if self._cells_after > 1 else (after,) * self._cells_after
        value = self._function(*first, *second)
        if self._pays and len(self) >= self._limit:
            self._grow_or_disable()
        if self._pays:
            self[key] = value
        return value

    def _grow_or_disable(self) -> None:
        """Grow the full table if its hit rate is good enough, and otherwise stop memoising."""
        self._pays = 3 * len(self) < 2 * self._tally.count
        if self._pays and self._limit < MAX_MEMO_ENTRIES:
            self._limit *= 2
        else:
            self.clear()


def _make_cell_getter(cells: tuple[int, ...]) -> Callable[[Any], Any]:
    """Return a function that selects these cells from a state: one alone, several as a tuple."""
    return itemgetter(*cells) if cells else _select_no_cells


def _select_no_cells(state: State) -> tuple[()]:
    return ()


# ------------------------------------------------------------------------------------- helpers
def _cast_state_to_cell_tuple(state: State) -> tuple[Any, ...]:
    return cast("tuple[Any, ...]", state)


def _compute_successors_in_plain_python(state: Snapshot, plain: Execution) -> None:
    if plain.counts_restarts and len(state) == len(plain.fields):
        state = (*state, 0)  # proofs and abstract protocols do not count restarts
    for _ in plain.successors(state):
        pass


def _evaluate_property_in_plain_python(
    name: str, state: Snapshot, after: Snapshot | None, plain: Execution
) -> None:
    plain.holds(name, state, after)


def execute_generated_source(text: str, spec: n.Spec, title: str) -> dict[str, Any]:
    """Execute generated source, registered so that a traceback shows its lines.

    **Errors** SpecError when it nests more deeply than Python allows.
    """
    name = f"<{spec.name}: {title}>"
    linecache.cache[name] = (len(text), None, text.splitlines(keepends=True), name)
    namespace: dict[str, Any] = {}
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", SyntaxWarning)  # unreachable code may index None
        try:
            code = _compile_cached(text, name)
        except (SyntaxError, MemoryError, RecursionError) as error:
            if isinstance(error, SyntaxError) and not error.msg.startswith("too many"):
                raise  # not one of Python's limits on brackets and blocks
            raise Diagnostic.TOO_DEEP.error(spec.span, name=spec.name) from None
    exec(code, namespace)  # generated from the specification alone
    return namespace


@lru_cache(maxsize=256)
def _compile_cached(text: str, name: str) -> CodeType:
    return compile(text, name, "exec")


@memoise_per_spec
def _inline_effects_and_check_wellformed(spec: n.Spec) -> n.Spec:
    result = inline_effects(spec)
    check_wellformed(result, LoweringStage.EFFECTS_INLINED)
    return result


@memoise_per_spec
def _invariant_premises(spec: n.Spec) -> dict[str, n.Expr]:
    """Return the premise of each invariant that has one."""
    found: dict[str, n.Expr] = {}
    alone = replace(
        spec, actions=(), properties=spec.properties_of_kind(Kind.INVARIANT), refinements=()
    )
    for p in inline(alone, sparing=True).properties:
        condition = extract_vacuity_premise(p.value)
        if condition is not None:
            found[p.name] = condition
    return found


def _guard_source_text(s: n.Require | n.Choose) -> str:
    """Return the source text of a guard."""
    lines = [linecache.getline(s.span.file, i) for i in range(s.span.line, s.span.end_line + 1)]
    if not s.span.line or not all(lines):
        return show_stmt(s)
    lines[-1] = lines[-1][: s.span.end_column]
    lines[0] = lines[0][s.span.column :]
    return " ".join(line.strip() for line in lines)
