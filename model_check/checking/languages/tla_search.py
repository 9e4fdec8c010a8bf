"""Run one search of a TLA+ model, with the engine that suits it."""

from __future__ import annotations

import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from typing import NamedTuple

from ....spec.lang.errors import Unsupported
from ...discovery.system_loading import Engine
from ...discovery.tla_model import TlaModel
from ...explore.engine_takeover import search_within_budget
from ...explore.property_checks import PropertyChecker
from ...explore.search import (
    Exploration,
    LimitReached,
    SearchContext,
    StopReason,
)
from ...support.resources import Resources
from ...tla.evaluate.evaluator import Evaluator
from ...tla.evaluate.registers import REGISTERS
from ...tla.evaluate.values import Value
from ...tla.evaluate.work_budget import (
    BudgetExceeded,
    DeadlineReached,
    aborting_if_slow,
    limit_time,
)
from ...tla.system import TlaSystem
from ...tla.tlc_compat.ordered_search import TlcOrderSearch
from ..search_plan import Plan
from .base import search_interpreted

__all__ = [
    "EVALUATOR",
    "ModuleSearcher",
    "SearchOutcome",
    "keep_largest_cross_check_sample",
    "restore_registers",
]

EVALUATOR = "evaluate"

SMALL_STATES, SMALL_CPU_S = 64, 0.02
"""AUTO starts again in native code after this many states, or this much processor time."""


class SearchOutcome(NamedTuple):
    """The result of a search, with the system that was searched and the engine that did it."""

    system: TlaSystem
    found: Exploration
    engine: str = EVALUATOR
    note: str = ""
    """Why another engine did not."""
    ordered: TlcOrderSearch | None = None
    """The latest search in TLC's order, if there was one."""

    def after(self, earlier: SearchOutcome) -> SearchOutcome:
        """Return this outcome, completed by that of the search that it repeats."""
        return self._replace(
            note=self.note or earlier.note, ordered=self.ordered or earlier.ordered
        )


class ModuleSearcher(NamedTuple):
    """Builds and searches the systems of one model, which differ in VIEW and SYMMETRY."""

    machine: Evaluator
    settings: TlaModel
    plan: Plan
    context: SearchContext
    deadlock: bool
    registers: dict[Value, Value]
    """TLC's registers after the assumptions. Every search starts with these."""

    def build_system(
        self, *, symmetry: bool, view: bool = True, also_shown: Sequence[int] = ()
    ) -> TlaSystem:
        with self.machine.translating_errors():
            system = TlaSystem(
                self.machine,
                symmetry=symmetry,
                view=view,
                also_shown=also_shown,
                ordered=self.plan.walks is None,
                safety_only=self.settings.safety_only,
                reports_all=self.plan.keep_going,
                sampling=self.plan.walks is not None,
            )
        restore_registers(self.registers)
        return system

    def make_checker(self, system: TlaSystem) -> PropertyChecker:
        return PropertyChecker(system, deadlock=self.deadlock, skip_violated=True)

    def with_state_limit(self, states: int) -> ModuleSearcher:
        return self._replace(context=self.context.with_state_limit(states))

    def search(
        self, system: TlaSystem, claims: PropertyChecker, resources: Resources | None = None
    ) -> SearchOutcome:
        """Search with the planned engine. By default no checkpoint is read or written."""
        engine, start_s = self.plan.engine, time.monotonic()
        resources = resources or replace(self.plan.resources, checkpoint=None, resume=False)
        with limit_time(self.context.deadline.left_s):
            try:
                if engine is Engine.NATIVE:
                    outcome = self._search_natively(system, claims, resources)
                elif engine is Engine.AUTO and self.plan.is_breadth_first:
                    outcome = self._search_with_auto_engine(system, claims, resources)
                else:
                    outcome = self._search_with_evaluator(system, claims)
            except (DeadlineReached, LimitReached):  # while compiling, or while rebuilding a path
                outcome = SearchOutcome(system, Exploration(stopped=StopReason.TIME))
        outcome.found.seconds = max(outcome.found.seconds, time.monotonic() - start_s)
        return outcome

    def search_in_tlc_order(
        self, system: TlaSystem, claims: PropertyChecker, *, duplicates: bool = False
    ) -> SearchOutcome:
        search = TlcOrderSearch(system, claims, self.context, duplicates=duplicates)
        return SearchOutcome(system, search.run(), ordered=search)

    def _search_with_evaluator(self, system: TlaSystem, claims: PropertyChecker) -> SearchOutcome:
        if self.plan.is_breadth_first and system.needs_tlc_order:
            return self.search_in_tlc_order(system, claims)
        return SearchOutcome(
            system, search_interpreted(system, claims, self.context, self.plan.order)
        )

    def _search_with_auto_engine(
        self, system: TlaSystem, claims: PropertyChecker, resources: Resources
    ) -> SearchOutcome:
        """Search with the evaluator while the model is small, and otherwise in native code."""
        if not (system.reevaluates or self.machine.x.impure or self.machine.native_terms):
            with suppress(BudgetExceeded), aborting_if_slow():
                small = search_within_budget(
                    system,
                    claims.fresh_copy(),
                    self.context,
                    most_states=SMALL_STATES,
                    most_cpu_s=SMALL_CPU_S,
                )
                if small is not None and system.formulas.view is not None:
                    return self.search_in_tlc_order(system, claims.fresh_copy())
                if small is not None:
                    return SearchOutcome(system, small)
        try:
            return self._search_natively(system, claims.fresh_copy(), resources)
        except Unsupported as reason:
            note = str(reason).removesuffix("; the engine interpret can")
        return self._search_with_evaluator(system, claims.fresh_copy())._replace(note=note)

    def _search_natively(
        self, system: TlaSystem, claims: PropertyChecker, resources: Resources
    ) -> SearchOutcome:
        self.refuse_side_effects_natively(system)
        from ...native.tla.entry_points import search_natively  # noqa: PLC0415  # loads the kernel

        liveness = bool(system.liveness) and not system.formulas.group
        found = search_natively(
            system, claims, self.context, resources=resources, liveness=liveness
        )
        return SearchOutcome(system, found, Engine.NATIVE.value)

    def refuse_side_effects_natively(self, system: TlaSystem) -> None:
        what = self.machine.x.impure
        if system.has_side_effects:
            what = (
                "_POSSIBLE" if self.machine.model.possible else "TLCGet or TLCSet during the search"
            )
        if what:
            raise Unsupported(f"native code cannot take {what}; the engine interpret can")


def restore_registers(saved: dict[Value, Value]) -> None:
    REGISTERS.clear()
    REGISTERS.update(saved)


def keep_largest_cross_check_sample(result: Exploration, *searches: Exploration) -> None:
    """Of several searches of one model, report the largest validated sample."""
    result.cross_checked = max(each.cross_checked for each in searches)
    left_out = (name for each in searches for name in each.not_cross_checked)
    result.not_cross_checked = tuple(dict.fromkeys(left_out))
