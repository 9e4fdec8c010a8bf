"""The properties selected for one search, and what the search has learned about each of them.

Every search algorithm checks states and steps through this module, so all check the same things.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Hashable, Iterable, Sequence
from enum import Enum

from ...spec.lang.classes import dataclass
from .system import (
    State,
    System,
    SystemWithBatchInvariants,
    SystemWithLiveness,
    SystemWithPremises,
    SystemWithReachability,
    SystemWithRefinements,
    SystemWithStepProjection,
    SystemWithTerminalStates,
)

__all__ = ["PropertyChecker", "PropertyKind", "ViolatedProperty"]


class PropertyKind(Enum):
    """The kind of a property."""

    INVARIANT = "invariant"
    STEP_INVARIANT = "step invariant"
    REACHABLE = "reachable"
    REFINEMENT = "refinement"
    LIVENESS = "liveness"
    DEADLOCK = "deadlock"


@dataclass(frozen=True, slots=True)
class ViolatedProperty:
    """A property that a state or a step violates."""

    kind: PropertyKind
    name: str


class PropertyChecker:
    """The selected properties of a system. ``selected=None`` selects all of them.

    With ``skip_violated``, an invariant or step invariant is not evaluated again after a search has
    reported its violation.
    """

    def __init__(
        self,
        system: System,
        selected: Iterable[str] | None = None,
        *,
        deadlock: bool = False,
        skip_violated: bool = False,
    ) -> None:
        wanted = None if selected is None else set(selected)

        def select(names: Sequence[str]) -> tuple[str, ...]:
            return tuple(n for n in names if wanted is None or n in wanted)

        self._system = system
        self._reachability = system if isinstance(system, SystemWithReachability) else None
        self._mappings = system if isinstance(system, SystemWithRefinements) else None
        self._premises = system if isinstance(system, SystemWithPremises) else None
        self._terminal = system if isinstance(system, SystemWithTerminalStates) else None
        self._batches = system if isinstance(system, SystemWithBatchInvariants) else None
        self.invariants = select(system.invariants)
        self.step_invariants = select(system.step_invariants)
        self.reachables = select(self._reachability.reachables if self._reachability else ())
        self.refinements = select(self._mappings.refinements if self._mappings else ())
        self.liveness = select(system.liveness if isinstance(system, SystemWithLiveness) else ())
        self.deadlock = deadlock
        self.of_steps = bool(self.step_invariants or self.refinements)
        self.view: Callable[[State], Hashable] | None = None
        """The projection onto the part of a state that the step properties read, if known."""
        if isinstance(system, SystemWithStepProjection):
            self.view = system.step_property_projection((*self.step_invariants, *self.refinements))
        self.reachable_states: list[State] = []
        """The first state that satisfied each ``@reachable`` property."""
        self._unreached = list(self.reachables)
        with_premise = self._premises.invariants_with_premise() if self._premises else ()
        self._vacuous = [n for n in with_premise if n in self.invariants]
        self._skip_violated = skip_violated
        self._skipped: set[ViolatedProperty] = set()

    def fresh_copy(self) -> PropertyChecker:
        """Return the same safety properties, for a search that starts again."""
        return PropertyChecker(
            self._system,
            (*self.invariants, *self.step_invariants, *self.reachables, *self.refinements),
            deadlock=self.deadlock,
            skip_violated=self._skip_violated,
        )

    @property
    def unsatisfied_reachability_properties(self) -> tuple[str, ...]:
        """The ``@reachable`` properties that no state has satisfied yet."""
        return tuple(self._unreached)

    @property
    def invariants_with_unmet_premise(self) -> tuple[str, ...]:
        """The invariants whose premise no state has satisfied yet."""
        return tuple(self._vacuous)

    def mark_violations_reported(self, broken: Iterable[ViolatedProperty]) -> None:
        """Record that the search has reported these violations."""
        if self._skip_violated:
            self._skipped.update(broken)

    def mark_reached(self, name: str) -> None:
        """Record that a search which evaluates ``@reachable`` properties itself has met one."""
        self._unreached.remove(name)

    def _filter_out_skipped(self, kind: PropertyKind, names: tuple[str, ...]) -> tuple[str, ...]:
        return tuple(name for name in names if ViolatedProperty(kind, name) not in self._skipped)

    def check_initial_state(self, state: State) -> list[ViolatedProperty]:
        """Return the properties that a new initial state violates."""
        broken = self.check_state(state)
        if self._mappings and self.refinements:
            found = self._mappings.broken_initial_refinements(state)
            broken += [
                ViolatedProperty(PropertyKind.REFINEMENT, n) for n in found if n in self.refinements
            ]
        return broken

    def check_state(self, state: State) -> list[ViolatedProperty]:
        """Return the properties that a new state violates.

        Call it once for each state, including those outside the constraint.
        """
        broken: list[ViolatedProperty] = []
        if names := self.invariants:
            if self._skipped:
                names = self._filter_out_skipped(PropertyKind.INVARIANT, names)
            if found := self._system.broken_invariants(state, names):
                broken = [ViolatedProperty(PropertyKind.INVARIANT, n) for n in found]
        if self._unreached or self._vacuous:
            self._record_reachability_and_premises(state)
        return broken

    def _record_reachability_and_premises(self, state: State) -> None:
        if self._reachability and self._unreached:
            for name in self._reachability.satisfied_reachability_properties(
                state, tuple(self._unreached)
            ):
                self._unreached.remove(name)
                self.reachable_states.append(state)
        if self._premises and self._vacuous:
            for name in self._premises.invariants_with_true_premise(state, tuple(self._vacuous)):
                self._vacuous.remove(name)

    def confirm_batch_satisfies_invariants(self, states: Collection[State]) -> bool:
        """Whether the system can confirm in one call that all these new states satisfy the
        constraint and the invariants. If so, they count as checked."""
        if self._batches is None or not self._batches.all_states_satisfy_invariants(
            states, self.invariants
        ):
            return False
        for state in states:
            if not (self._unreached or self._vacuous):
                break
            self._record_reachability_and_premises(state)
        return True

    def check_step(self, source: State, target: State) -> list[ViolatedProperty]:
        """Return the properties that a step violates. A self loop is checked like any step."""
        broken: list[ViolatedProperty] = []
        if names := self.step_invariants:
            if self._skipped:
                names = self._filter_out_skipped(PropertyKind.STEP_INVARIANT, names)
            if found := self._system.broken_step_invariants(source, target, names):
                broken = [ViolatedProperty(PropertyKind.STEP_INVARIANT, n) for n in found]
        if self._mappings and self.refinements:
            if found := self._mappings.broken_refinements(source, target):
                broken += [
                    ViolatedProperty(PropertyKind.REFINEMENT, n)
                    for n in found
                    if n in self.refinements
                ]
        return broken

    def evaluate_for_runtime_errors(self, state: State) -> None:
        """Evaluate all that a search evaluates in a state and on its steps, only to find errors.

        The state must satisfy the constraint. ``all`` and ``any`` stop at the first element that
        decides them, so one state of an orbit can raise an error that another does not.
        **Errors** SpecError.
        """
        system = self._system
        steps = system.successors(state)
        self.check_deadlock(state, len(steps))
        targets = dict.fromkeys(step.target for step in steps)
        for target in targets:
            self.check_step(state, target)
        for each in (state, *targets):
            system.is_within_constraints(each)
            self.check_state(each)

    def check_deadlock(self, state: State, steps: int) -> list[ViolatedProperty]:
        """Return a deadlock violation if a state with this number of steps is a deadlock."""
        if not self.deadlock or steps or (self._terminal and self._terminal.is_terminal(state)):
            return []
        return [ViolatedProperty(PropertyKind.DEADLOCK, "deadlock")]
