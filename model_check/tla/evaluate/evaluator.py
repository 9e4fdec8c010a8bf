"""Compile the initial predicate, the next-state action and other formulas of a model to Python."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from ....spec.lang.errors import BallotproofError, Span
from .. import syntax as s
from ..errors import EvaluationError, TlaError
from ..model.loading import Fairness, Formula, Model, NamedFormula
from ..model.names import Meaning, Scope, Substitution
from .actions import ActionCompiler, ActionLabel
from .ast_builder import FILENAME, span_from_traceback
from .expressions import ExpressionCompiler
from .frames import CLOSED, Frame, WholeState
from .order_dependence import OrderDependenceRecorder
from .sets import LazySet
from .symmetry import Exchange, as_permutations
from .tlc_order import TlcOrder
from .values import Value, show

__all__ = ["Evaluator", "State", "Step"]

State = tuple[Value, ...]
Step = tuple[int, tuple[Value, ...], State]
"""The index of a step's action, its arguments, and its target state."""


class Evaluator:
    """The evaluator of one TLA+ model. It compiles each formula to Python on first use."""

    def __init__(self, model: Model) -> None:
        self.model = model
        self.order = TlcOrder.current = model.root.order
        self.x = ExpressionCompiler(
            model.root, OrderDependenceRecorder() if model.symmetry else None, model.levels
        )
        self.steps_of = ActionCompiler(self.x)
        self.names = tuple(v.name for v in model.root.variables)
        self._detailed: Callable[[State], list[Step]] | None = None
        self._starts: str | None = None
        self._successors: tuple[str, list[ActionLabel]] | None = None
        self._claims: dict[tuple[bool, tuple[NamedFormula, ...]], Any] = {}
        self.labels: list[ActionLabel] = []
        self.native_terms: object = None
        """Where a native search leaves its translation of the model for the next one."""

    # --------------------------------------------------------------------------- behaviours
    def compile_initial(self) -> Callable[[Callable[[State], object]], None]:
        """Return a function that calls its argument with each initial state."""
        if not self.model.initial:
            raise EvaluationError("nothing says how it starts", "name INIT or SPECIFICATION")
        if self._starts is None:
            self._starts = self.steps_of.compile_init(*self.conjoin_formulas(self.model.initial))
        return self.x.globals[self._starts]  # type: ignore[no-any-return]  # a function of ours

    def compile_init_and_next_in_tlc_order(
        self, *, duplicates: bool
    ) -> tuple[Callable[..., None], Callable[..., None], list[ActionLabel]]:
        """Return functions that give a visitor each initial state, and each :data:`Step` out of a
        state, in TLC's order; and the actions of those steps."""
        assert self.model.next is not None
        compiler, names = self.steps_of, self.x.globals
        initial = self.conjoin_formulas(self.model.initial)
        starts = compiler.compile_init(*initial, ordered=True, duplicates=duplicates)
        steps, labels = compiler.compile_ordered_successors(*self.model.next, duplicates=duplicates)
        return names[starts], names[steps], labels

    def conjoin_formulas(self, parts: Sequence[Formula]) -> Formula:
        """Combine formulas from several scopes into one conjunction."""
        if len(parts) == 1:
            return parts[0]
        names: dict[str, Meaning] = {f"{i}": Substitution(*p) for i, p in enumerate(parts)}
        whole = s.Apply(
            "/\\", tuple(s.Apply(n, at=p[0].at) for n, p in zip(names, parts, strict=True))
        )
        return whole, self.model.root.scope.child_scope(names)

    def compile_successor_function(
        self,
    ) -> tuple[Callable[[State], list[tuple[int, State]]], list[ActionLabel]]:
        """Return a function that lists a state's steps by action index, and the actions."""
        assert self.model.next is not None
        if self._successors is None:
            self._successors = self.steps_of.compile_successors(*self.model.next)
        name, labels = self._successors
        return self.x.globals[name], labels

    def compile_successors_with_action_markers(self) -> Callable[[State], list[tuple[int, State]]]:
        """Like :meth:`compile_successor_function`; the code shows where each action begins."""
        assert self.model.next is not None
        name, _ = self.steps_of.compile_successors(*self.model.next, delimited=True)
        return self.x.globals[name]  # type: ignore[no-any-return]  # a function of ours

    def steps_with_arguments(self, state: State) -> list[Step]:
        """Return the steps out of a state with their arguments, which costs more."""
        detailed = self._detailed
        if detailed is None:
            assert self.model.next is not None
            name, self.labels = self.steps_of.compile_successors(*self.model.next, detailed=True)
            detailed = self._detailed = self.x.globals[name]
        with self.translating_errors():
            return detailed(state)

    # -------------------------------------------------------------------------- expressions
    def compile_predicate(self, formulas: Sequence[Formula], *, steps: bool = False) -> Any:
        """Compile a conjunction to a function of a state, or of a state and the next."""
        e, scope = self.conjoin_formulas(formulas)
        return self.compile_formula_to_function((s.Apply("/\\", (e,), at=e.at), scope), steps=steps)

    def compile_formula_to_function(self, formula: Formula, *, steps: bool = False) -> Any:
        """Compile a formula to a function of a state, or with ``steps`` of a state and the next."""
        code = self.x.code
        now, then = code.fresh_state_name("now"), code.fresh_state_name("then")
        frame = Frame(WholeState(now), WholeState(then, 1) if steps else None)
        body = self.x.compile_expression(*formula, frame)
        name = code.fresh_name("claim")
        self.x.define_function(
            code.function_definition(
                name, [now, then] if steps else [now], [code.return_statement(body)]
            )
        )
        return self.x.globals[name]

    def compile_alias(self) -> Any:
        """Compile ALIAS to a function of a state and the next; None if there is none."""
        alias = self.model.alias
        return alias and self.compile_formula_to_function((alias.formula, alias.scope), steps=True)

    def compile_conjunction(self, claims: Sequence[NamedFormula], *, steps: bool = False) -> Any:
        """Compile the conjunction of named formulas to one function; None if there are none."""
        if not claims:
            return None
        key = steps, tuple(claims)
        if key not in self._claims:
            self._claims[key] = self.compile_predicate(
                [(c.formula, c.scope) for c in claims], steps=steps
            )
        return self._claims[key]

    def evaluate_constant(self, e: s.Expr, scope: Scope) -> Value:
        """Evaluate a constant expression. **Errors** EvaluationError with its place."""
        with self.translating_errors():
            return self.x.evaluate_constant(e, scope)

    def compile_assumption(self, e: s.Expr, scope: Scope) -> Callable[[], Value]:
        """Compile a constant expression to a function."""
        code, name = self.x.code, self.x.code.fresh_name("assumed")
        self.x.define_function(
            code.function_definition(
                name, [], [code.return_statement(self.x.compile_expression(e, scope, CLOSED))]
            )
        )
        return self.x.globals[name]  # type: ignore[no-any-return]  # a function of ours

    def compile_fair_action(self, fairness: Fairness) -> Callable[[State], list[State]]:
        """Compile a fair action to a function that lists the successors with another subscript."""
        step = s.SubscriptedAction(fairness.action, fairness.subscript, True, at=fairness.action.at)
        name, _ = self.steps_of.compile_successors(step, fairness.scope, partial=True)
        return self.x.globals[name]  # type: ignore[no-any-return]  # a function of ours

    # ----------------------------------------------------------------------------- symmetry
    def symmetry_generators(self) -> list[Exchange]:
        """Return the permutations that SYMMETRY lists. **Errors** EvaluationError."""
        found: list[Value] = []
        for claim in self.model.symmetry:
            value = self.evaluate_constant(claim.formula, claim.scope)
            if not isinstance(value, frozenset | LazySet):
                advice = "write `Permutations(S)` for a set S of model values"
                raise EvaluationError(f"the SYMMETRY {claim.name} is no set", advice, claim.at)
            with self.translating_errors():
                found += value
        return as_permutations(found)

    # ------------------------------------------------------------------------------- errors
    @contextmanager
    def translating_errors(self) -> Iterator[None]:
        """Translate the Python errors of generated code to errors in the TLA+ text."""
        try:
            yield
        except TlaError as error:
            if error.span is None:
                error.span = span_from_traceback(error.__traceback__, self.x.code.files)
            raise
        except (BallotproofError, MemoryError, OSError):
            raise
        except Exception as error:
            place = span_from_traceback(error.__traceback__, self.x.code.files)
            if place is None or not arose_in_generated_code(error):
                raise
            raise self.translate_error(error, place) from error

    def translate_error(self, error: Exception, place: Span) -> EvaluationError:
        """Return the TLA+ error that a Python error stands for."""
        match error:
            case RecursionError():
                return EvaluationError(
                    "this never ends: it calls itself again and again",
                    "give the recursion an end that is always reached",
                    place,
                )
            case KeyError():
                return EvaluationError(
                    f"{show(error.args[0])} is not in the domain of the function",
                    "guard the expression so that it is only evaluated for an argument in the "
                    "domain",
                    place,
                )
            case ZeroDivisionError():
                return EvaluationError("division by zero", "guard the division", place)
            case _:
                return EvaluationError(
                    f"this has no value: its parts are not of the kinds that it takes ({error})",
                    "look at what each name can be here: numbers, sets, functions and strings do "
                    "not mix",
                    place,
                )


def arose_in_generated_code(error: Exception) -> bool:
    """Whether an error arose in generated code, or in a function that it called."""
    trace, found = error.__traceback__, False
    while trace is not None:
        found = found or trace.tb_frame.f_code.co_filename == FILENAME
        trace = trace.tb_next
    return found
