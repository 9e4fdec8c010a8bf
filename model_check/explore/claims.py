"""What is claimed of a system, and what has been seen of each claim so far.

All searches judge states and steps here, so that they cannot differ in what they check.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Hashable, Iterable, Sequence
from enum import Enum

from ...spec.lang.classes import dataclass
from .system import State, System

__all__ = ["Broken", "Claims", "Kind"]


class Kind(Enum):
    """What sort of claim is broken."""

    INVARIANT = "invariant"
    STEP_INVARIANT = "step invariant"
    REACHABLE = "reachable"
    REFINEMENT = "refinement"
    LIVENESS = "liveness"
    DEADLOCK = "deadlock"


@dataclass(frozen=True, slots=True)
class Broken:
    """A claim that is false of a state or step."""

    kind: Kind
    name: str


class Claims:
    """The selected properties of a system. ``selected`` of None means all of them."""

    def __init__(
        self, system: System, selected: Iterable[str] | None = None, *, deadlock: bool = False
    ) -> None:
        wanted = None if selected is None else set(selected)

        def chosen(names: Sequence[str]) -> tuple[str, ...]:
            return tuple(n for n in names if wanted is None or n in wanted)

        self._system = system
        self.invariants = chosen(system.invariants)
        self.step_invariants = chosen(system.step_invariants)
        self.reachables = chosen(system.reachables)
        self.refinements = chosen(system.refinements)
        self.liveness = chosen(system.liveness)
        self.deadlock = deadlock
        self.of_steps = bool(self.step_invariants or self.refinements)
        view = getattr(system, "view", lambda _: None)((*self.step_invariants, *self.refinements))
        self.view: Callable[[State], Hashable] | None = view
        """The part of a state that the claims about steps read, if the system can tell."""
        self._unreached = list(self.reachables)
        self.reachable_states: list[State] = []
        """The first state that satisfied each ``@reachable`` property."""
        self._unspoken = [n for n in system.premises() if n in self.invariants]

    def anew(self) -> Claims:
        """The same claims, of which nothing has been seen yet."""
        return Claims(
            self._system,
            (*self.invariants, *self.step_invariants, *self.reachables, *self.refinements),
            deadlock=self.deadlock,
        )

    @property
    def unreached(self) -> tuple[str, ...]:
        """The ``@reachable`` properties that no state has satisfied yet."""
        return tuple(self._unreached)

    @property
    def vacuous(self) -> tuple[str, ...]:
        """The invariants whose premise no state has satisfied yet: they have said nothing."""
        return tuple(self._unspoken)

    def initial(self, state: State) -> list[Broken]:
        """What a new initial state breaks."""
        broken = self.state(state)
        if self.refinements:
            found = self._system.broken_initial_refinements(state)
            broken += [Broken(Kind.REFINEMENT, n) for n in found if n in self.refinements]
        return broken

    def state(self, state: State) -> list[Broken]:
        """What a new state breaks; to be asked once for each, those outside the constraint too."""
        system = self._system
        broken: list[Broken] = []
        if self.invariants:
            if found := system.broken_invariants(state, self.invariants):
                broken = [Broken(Kind.INVARIANT, n) for n in found]
        if self._unreached or self._unspoken:
            self._note(state)
        return broken

    def _note(self, state: State) -> None:
        system = self._system
        if self._unreached:
            for name in system.reached(state, tuple(self._unreached)):
                self._unreached.remove(name)
                self.reachable_states.append(state)
        if self._unspoken:
            for name in system.premise_true(state, tuple(self._unspoken)):
                self._unspoken.remove(name)

    def unremarkable(self, states: Collection[State]) -> bool:
        """Whether all these new states lie within the constraint and break nothing, if the system
        can tell that at once. They then count as asked about."""
        all_hold = getattr(self._system, "all_hold", None)
        if all_hold is None or not all_hold(states, self.invariants):
            return False
        for state in states:
            if not (self._unreached or self._unspoken):
                break
            self._note(state)
        return True

    def step(self, source: State, target: State) -> list[Broken]:
        """What a step breaks; a step that changes nothing is a step like any other."""
        broken: list[Broken] = []
        if self.step_invariants:
            if found := self._system.broken_step_invariants(source, target, self.step_invariants):
                broken = [Broken(Kind.STEP_INVARIANT, n) for n in found]
        if self.refinements:
            if found := self._system.broken_refinements(source, target):
                broken += [Broken(Kind.REFINEMENT, n) for n in found if n in self.refinements]
        return broken

    def evaluate_around(self, state: State) -> None:
        """Evaluate all that a search does in a state within the constraint and on its steps, for
        the errors alone. ``all`` and ``any`` stop at the first element that decides them, so one
        state of an orbit can raise an error that another does not. **Errors** SpecError."""
        system = self._system
        steps = system.successors(state)
        self.stuck(state, len(steps))
        targets = dict.fromkeys(step.target for step in steps)
        for target in targets:
            self.step(state, target)
        for each in (state, *targets):
            system.within(each)
            self.state(each)

    def stuck(self, state: State, steps: int) -> list[Broken]:
        """Whether a state with so many steps out of it is a deadlock."""
        if self.deadlock and not steps and not self._system.is_terminal(state):
            return [Broken(Kind.DEADLOCK, "deadlock")]
        return []
