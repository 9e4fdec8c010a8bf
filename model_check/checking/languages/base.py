"""The interface through which :mod:`..check` drives a model of either language."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Sequence
from contextlib import AbstractContextManager
from dataclasses import replace
from functools import cached_property
from typing import Generic, TypeVar

from ....spec.lang.errors import SpecError
from ...answers.counterexample import Behaviour
from ...answers.evidence import ActionCoverage, CheckedProperty, Evidence
from ...answers.verdict import AssumptionFalse, Verdict, Violation
from ...explore.breadth_first import Orbit, breadth_first
from ...explore.property_checks import PropertyChecker, PropertyKind
from ...explore.search import (
    Exploration,
    Finding,
    LimitReached,
    Path,
    Report,
    RuntimeErrorFound,
    SearchContext,
    StopReason,
)
from ...explore.system import State, System
from ...support.resources import describe_address_space_limit
from ...support.time_limit import GRACE_S, Deadline, run_until, stop_long_evaluation
from ..early_cycles import CycleFinder, EarlyCycleSearch
from ..search_plan import Plan, SearchOrder

__all__ = [
    "ABORTED",
    "LoadedModel",
    "RuntimeErrorWithTrace",
    "discard_checkpoint",
    "run_within_deadline",
    "search_interpreted",
]

S = TypeVar("S", bound=System)
T = TypeVar("T")

ABORTED = (StopReason.INTERRUPTED, StopReason.MEMORY, StopReason.DISK, StopReason.WORKERS)
"""After these a run reports at once, because its verdict is unknown and resources are short."""


class RuntimeErrorWithTrace(SpecError):
    """A run-time error of the specification, with the behaviour that leads to it."""

    def __init__(self, error: SpecError, behaviour: Behaviour | None) -> None:
        super().__init__(error.code, error.message, error.advice, error.span)
        self.counts_from_end, self.blamed = error.counts_from_end, error.blamed
        self.is_stricter = error.is_stricter
        self.behaviour = behaviour
        self.instance = ""  # its target and options, if the user did not choose it

    def __str__(self) -> str:
        lines = [super().__str__()]
        if self.behaviour is not None:
            from ...answers.node_counterexample import format_run  # noqa: PLC0415  # slow to load

            lines += ["", "in the state reached by", *format_run(self.behaviour)]
            if self.behaviour._failing:
                lines.append(f"the step that fails: {self.behaviour._failing}")
        if self.instance:
            lines += ["", f"instance: {self.instance}"]
        return "\n".join(lines)


class LoadedModel(ABC, Generic[S]):
    """One model during one check. A subclass supplies what depends on the input language.

    The driver calls :meth:`check_assumptions`, then :meth:`compile`, which sets ``system`` and
    ``claims``. The search methods raise RuntimeErrorFound for a run-time error of the
    specification.
    """

    system: S
    claims: PropertyChecker
    walks_check_all_initial_states = False
    walks_check_whole_actions = False
    compiles_walks = True
    least_native_walk_steps = 500_000
    """From this many steps on, AUTO walks in native code. A seed's walks depend on the engine."""

    def __init__(self, plan: Plan, engine: str) -> None:
        self.plan = plan
        self.engine = engine
        """The engines that have done the work, as the report names them."""
        self.engine_note = ""
        """Why another engine has not."""
        self.report: Report | None = plan.report
        self.early: EarlyCycleSearch | None = None
        self.search_name: str = plan.order.value if plan.walks is None else "random walks"

    @cached_property
    def context(self) -> SearchContext:
        """The context of all searches of this check. Its time limit starts on first use."""
        limits, deadline = self.plan.limits, self.plan.deadline
        if deadline is not None and limits.seconds is not None:
            # Only a search that would have hardly any time may go past the deadline.
            seconds = max(deadline.cap(limits.seconds), min(limits.seconds, GRACE_S / 2))
            limits = replace(limits, seconds=deadline.extended(GRACE_S / 2).cap(seconds))
        return SearchContext(limits, keep_going=self.plan.keep_going, report=self.report)

    def run(self, stages: Callable[[], T]) -> T:
        """Run all stages of the check, in whatever context they need."""
        return stages()

    # ------------------------------------------------------------------------------------ load
    @abstractmethod
    def check_assumptions(self) -> Verdict | None:
        """Return a verdict if the assumptions decide the check, so that nothing is searched."""

    @abstractmethod
    def compile(self) -> None:
        """Build the transition system, and select its properties. **Errors** SpecError."""

    def enforce_time_limit(self, other: Deadline | None = None) -> AbstractContextManager[None]:
        """Return a context in which even one long evaluation stops at the time limit, or at
        another deadline."""
        seconds = self.plan.limits.seconds if other is None else other.left_s
        return stop_long_evaluation(seconds, lambda: LimitReached(StopReason.TIME))

    def false_assumption_verdict(self, name: str, doc: str) -> Verdict:
        return AssumptionFalse(self.build_evidence_before_search(), name, doc)

    # ---------------------------------------------------------------------------------- search
    @abstractmethod
    def search(self) -> Exploration:
        """Check the safety properties in every reachable state, with the planned engine."""

    @abstractmethod
    def check_liveness_after_search(self, found: Exploration) -> Exploration:
        """Check liveness, and whatever else needs the complete search that ``found`` reports."""

    @abstractmethod
    def load_cycle_finder(self) -> CycleFinder | None:
        """Return what checks liveness on a part of the states; None if that is impossible."""

    @property
    def may_stop_at_early_cycle(self) -> bool:
        """Whether any counterexample to liveness will do."""
        return True

    @abstractmethod
    def walk_natively(self) -> Exploration:
        """Take the planned random walks in native code. **Errors** Unsupported."""

    def on_walk_finished(self, states: Sequence[State]) -> None:  # optional
        """Take note of a finished random walk without native code."""

    def check_after_walks(self, found: Exploration) -> Exploration:
        """Check what needs more than a step, once the random walks have ended."""
        return found

    # -------------------------------------------------------------------------------- validate
    def has_result_to_validate(self, found: Exploration) -> bool:
        return bool(found.expanded)

    @abstractmethod
    def cross_check_search(self, found: Exploration) -> None:
        """Compare a sample of the run with the reference semantics (translation validation).

        **Errors** InternalError if they disagree.
        """

    # ---------------------------------------------------------------------------------- report
    def shorten(self, finding: Finding) -> Finding:
        """Shorten a counterexample that was not found breadth first."""
        from ...explore.shorten_counterexample import shorten  # noqa: PLC0415  # seldom needed

        return shorten(self.system, finding, deadlock=self.claims.deadlock)

    def restore_error_path(self, error: RuntimeErrorFound) -> RuntimeErrorFound:
        """Add the steps that a reduction has left out of the path to a run-time error."""
        return error

    def describe_failing_step(self, path: Path, error: SpecError) -> str | None:
        """Return the step after a path that raises an error, if its line does not tell."""
        return None

    @abstractmethod
    def build_violation(self, finding: Finding) -> Violation:
        """Return a finding with its behaviour and its explanation."""

    @abstractmethod
    def build_evidence_before_search(self) -> Evidence:
        """Return the evidence that does not depend on a search: names, bounds and engine."""

    def build_search_evidence(self, found: Exploration) -> Evidence:
        """Return the evidence of a finished search. A subclass adds its warnings."""
        walks = self.plan.walks
        limit = describe_address_space_limit() if found.stopped is StopReason.MEMORY else ""
        replayable = walks is not None and found.halted and found.again
        return replace(
            self.build_evidence_before_search(),
            states=found.states,
            cross_checked=found.cross_checked,
            not_cross_checked=tuple(found.not_cross_checked),
            transitions=found.transitions,
            depth=found.depth or None,
            initial=found.initial,
            outside=found.outside,
            walks=found.walks,
            at_least=found.at_least,
            outside_at_least=found.outside_at_least,
            found_by_walk=walks.first + found.walks if walks and replayable else None,
            seconds=found.seconds,
            memory_bytes=found.memory_bytes,
            disk_bytes=found.disk_bytes,
            fingerprint=found.fingerprint,
            checkpoint=found.checkpoint,
            stopped_by="; ".join(filter(None, [found.stopped_by, limit])),
            complete=found.complete,
            levels=tuple(found.levels),
            properties=self.list_checked_properties(with_liveness=found.long_run),
            actions=tuple(
                ActionCoverage(name, c.transitions, c.enabled_in, c.discovered)
                for name, c in found.actions.items()
            ),
            vacuous=() if found.halted else found.vacuous,
            unreached=() if found.halted else found.unreached,
            unjudged=found.undecided if found.long_run else self.claims.liveness,
        )

    def list_checked_properties(self, *, with_liveness: bool) -> tuple[CheckedProperty, ...]:
        """Return the properties by kind, and within a kind in the order of the specification."""
        claims = self.claims
        kinds = {
            PropertyKind.INVARIANT: claims.invariants,
            PropertyKind.STEP_INVARIANT: claims.step_invariants,
            PropertyKind.REACHABLE: claims.reachables,
            PropertyKind.REFINEMENT: claims.refinements,
            PropertyKind.LIVENESS: claims.liveness if with_liveness else (),
            PropertyKind.DEADLOCK: ("no deadlock",) if claims.deadlock else (),
        }
        return tuple(CheckedProperty(kind, name) for kind, names in kinds.items() for name in names)


def run_within_deadline(plan: Plan, stage: Callable[[], T]) -> T:
    """Run a stage that does not look at the clock. **Errors** LimitReached."""
    left_s = None if plan.deadline is None else plan.deadline.extended(GRACE_S).left_s
    return run_until(left_s, stage, lambda: LimitReached(StopReason.TIME))


def search_interpreted(
    system: System,
    claims: PropertyChecker,
    context: SearchContext,
    order: SearchOrder,
    orbit: Orbit | None = None,
) -> Exploration:
    """Search without native code."""
    if order is SearchOrder.DEPTH_FIRST:
        from ...explore.depth_first import depth_first  # noqa: PLC0415  # only on request

        return depth_first(system, claims, context)
    return breadth_first(system, claims, context, orbit=orbit)


def discard_checkpoint(plan: Plan, found: Exploration) -> None:
    """Delete the checkpoint of a search that has ended and so cannot be resumed."""
    folder = plan.resources.checkpoint
    if (
        folder
        and found.checkpoint
        and found.stopped in (None, StopReason.CONSTRAINT, StopReason.VIEW)
    ):
        from ...native.search.checkpoint import delete_checkpoint  # noqa: PLC0415  # loaded by the search

        delete_checkpoint(folder)
        found.checkpoint = None
