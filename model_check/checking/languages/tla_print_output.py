"""The output of ``Print`` and ``PrintT`` in initial predicates, actions and safety properties.

The search that gives the verdict folds, caches and reorders formulas, so there they are pure
functions. Their output comes from a second evaluator, which searches the first states in TLC's
order and evaluates the end of a counterexample again. So they change neither the verdict nor the
engine. A search with random values is silent.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import cached_property
from typing import Any

from ....spec.lang.errors import SpecError, Unsupported
from ...discovery.system_loading import Engine
from ...explore.property_checks import PropertyChecker
from ...explore.search import (
    LimitReached,
    Limits,
    Path,
    RuntimeErrorFound,
    SearchContext,
    StopReason,
)
from ...explore.system import State, Transition
from ...tla import operator_table as ops
from ...tla.evaluate.evaluator import Evaluator
from ...tla.evaluate.printing import PrintTrackingLevelAnalysis, format_print_output_line
from ...tla.evaluate.registers import REGISTERS
from ...tla.evaluate.values import Value
from ...tla.evaluate.work_budget import BudgetExceeded, limit_work
from ...tla.model.loading import Formula, Model, NamedFormula
from ...tla.system import TlaState, TlaSystem
from ...tla.tlc_compat.ordered_search import TlcOrderSearch
from ..search_plan import Plan

__all__ = ["PrintOutput"]

STATES_WITHOUT_OUTPUT, STATES_WITH_OUTPUT = 64, 1_000
"""How many states are searched while nothing has been printed, and at most."""
FIRST_STATES_WORK, LAST_STATE_WORK = 10, 50
"""Limits for expensive states, in the units of ``limit_work``. Every check of a model that prints
pays the first, mostly for properties that do not print but must end the output at a violation."""


class _PrintingSystem(TlaSystem):
    """A system that prints once for each evaluation that TLC makes."""

    def __init__(self, machine: Evaluator) -> None:
        self.has_printed, self._is_muted = False, True
        machine.x.print_value = self._print
        super().__init__(machine, ordered=True, safety_only=True)
        self._is_muted = False

    def _print(self, shown: Value, result: Value = True) -> Value:
        if not self._is_muted:
            self.has_printed = True
            sys.stderr.write(format_print_output_line(shown))
        return result

    def successors(self, state: State) -> Sequence[Transition]:
        """The search calls this only to rebuild a path, whose steps have already printed."""
        self._is_muted = True
        try:
            return super().successors(state)
        finally:
            self._is_muted = False

    def _violated_formula_names(
        self,
        claims: Sequence[NamedFormula],
        conjunction: Callable[..., Any] | None,
        *states: TlaState,
    ) -> Sequence[str]:
        """Evaluate the formulas one by one, without trying their conjunction first."""
        return super()._violated_formula_names(claims, lambda *_: False, *states)


class PrintOutput:
    """Prints on standard error for one check of a model. ``notes`` say what was left out."""

    def __init__(self, machine: Evaluator, plan: Plan, *, deadlock: bool) -> None:
        self._model, self._plan, self._deadlock = machine.model, plan, deadlock
        self._levels = PrintTrackingLevelAnalysis(machine.x.levels)
        self._is_pending = False  # whether a counterexample may end in a state without output
        self.notes: tuple[str, ...] = ()

    def emit_prints_of_first_states(self, limits: Limits) -> None:
        """Search the first states, or all with the engine INTERPRET. **Errors** DeadlineReached."""
        if not any(
            self._levels.may_print(*f) for f in _list_init_next_and_checked_formulas(self._model)
        ):
            return
        if not self._model.root.facts.used.isdisjoint(ops.names_with(ops.RANDOM)):
            self.notes = ("Print and PrintT are silent in a search that may draw random values",)
            return
        self._is_pending = True
        if self._plan.walks is not None:
            self.notes = ("in a simulation, Print and PrintT print only where a violation occurs",)
            return
        plan, states = self._plan, 0
        unlimited = plan.engine is Engine.INTERPRET and plan.is_breadth_first
        if limits.seconds is not None:
            limits = replace(limits, seconds=limits.seconds / 2)  # the rest is for the verdict
        with (
            _restoring_registers_ignoring_errors(),
            limit_work(sys.maxsize if unlimited else FIRST_STATES_WORK),
        ):
            system = self._printing_system
            claims = PropertyChecker(system, deadlock=self._deadlock, skip_violated=True)
            search = _SearchWithDynamicStateLimit(
                system, claims, SearchContext(limits, keep_going=plan.keep_going), duplicates=True
            )
            search.most_states = (lambda: sys.maxsize) if unlimited else self._current_state_limit
            try:
                with suppress(RuntimeErrorFound):
                    search.run()
            finally:
                states = search.result.states
            search.result.raise_if_interrupted()
            self._is_pending = search.result.stopped is not None
        if self._is_pending:
            self.notes = (
                f"Print and PrintT were evaluated only for the first {states:,} states and where a "
                "violation occurs" + "; --engine interpret prints for all" * (not unlimited),
            )

    def _current_state_limit(self) -> int:
        return STATES_WITH_OUTPUT if self._printing_system.has_printed else STATES_WITHOUT_OUTPUT

    def emit_prints_of_last_state(self, path: Path | None) -> None:
        """Evaluate the properties at the end of a path, and if they hold the next-state action."""
        if path is None or not self._is_pending:
            return
        with _restoring_registers_ignoring_errors(), limit_work(LAST_STATE_WORK):
            system, last = self._printing_system, path.last
            if system.has_side_effects:
                return  # the registers no longer have the values that they had there
            *_, source, _ = path.initial, path.initial, *(step.target for step in path.steps)
            if system.broken_invariants(last):
                return
            if not (path.steps and system.broken_step_invariants(source, last)):
                system.successor_tuples(last)

    @contextmanager
    def emitting_prints_on_runtime_error(self) -> Iterator[None]:
        """Print for the state in which a search meets a run-time error."""
        try:
            yield
        except RuntimeErrorFound as error:
            self.emit_prints_of_last_state(error.path)
            raise

    @cached_property
    def _printing_system(self) -> _PrintingSystem:
        machine = Evaluator(replace(self._model, levels=self._levels, possible=[]))
        with machine.translating_errors():
            return _PrintingSystem(machine)


class _SearchWithDynamicStateLimit(TlcOrderSearch):
    """A search whose limit of states can change while it runs."""

    most_states: Callable[[], int]

    def report_progress(self) -> None:
        if self.result.states >= self.most_states():
            raise LimitReached(StopReason.STATES)
        super().report_progress()


@contextmanager
def _restoring_registers_ignoring_errors() -> Iterator[None]:
    """Restore the registers afterwards, and leave errors to the search that gives the verdict."""
    registers = dict(REGISTERS)
    try:
        with suppress(SpecError, Unsupported, BudgetExceeded, LimitReached):
            yield
    finally:
        REGISTERS.clear()
        REGISTERS.update(registers)


def _list_init_next_and_checked_formulas(model: Model) -> Iterator[Formula]:
    yield from model.initial
    yield from filter(None, [model.next])
    named = *model.invariants, *model.properties, *model.constraints, *model.action_constraints
    yield from ((claim.formula, claim.scope) for claim in named)
