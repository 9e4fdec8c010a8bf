"""Shorten a counterexample that was not found by breadth-first search.

Three rules are applied until none helps. *Remove loops*: when a state occurs twice, the steps
between are dropped. *Shortcut*: when a later state is one step away, the steps between are dropped.
*Delta debugging*: a run of steps is dropped if the remaining ones, replayed by action and
arguments, still violate the property; long runs are tried first.

The result need not be a shortest counterexample, but no single step can be dropped from it.

**Source** A. Zeller, R. Hildebrandt, "Simplifying and Isolating Failure-Inducing Input" (IEEE TSE
28(2), 2002).
"""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence

from ...spec.lang.errors import SpecError
from .property_checks import PropertyChecker, PropertyKind, ViolatedProperty
from .search import Finding, Path
from .system import State, System, SystemWithStepConstraint, Transition

__all__ = ["shorten"]


def shorten(
    system: System,
    finding: Finding,
    *,
    deadlock: bool = False,
    limit_s: float = 10.0,
    skip_disabled: bool = False,
) -> Finding:
    """Return the finding with a path that violates the same property in no more steps.

    **Order and cost** about n log n replayed steps for a path of n, repeated while it helps. At the
    time limit it returns the best path so far. With ``skip_disabled``, the steps that depend on a
    dropped one are dropped with it. That shortens paths in which several exchanges of messages are
    interleaved, and takes about n * n steps.
    """
    if finding.path is None or finding.kind is PropertyKind.LIVENESS:
        return finding
    claim = ViolatedProperty(finding.kind, finding.name)
    claims = PropertyChecker(
        system, {finding.name}, deadlock=deadlock or finding.kind is PropertyKind.DEADLOCK
    )
    shortener = _CounterexampleShortener(system, claims, claim, time.monotonic() + limit_s)
    shortener.skips_disabled = skip_disabled
    return Finding(finding.kind, finding.name, shortener.shorten(finding.path))


class _CounterexampleShortener:
    skips_disabled = False

    def __init__(
        self, system: System, claims: PropertyChecker, claim: ViolatedProperty, until_s: float
    ) -> None:
        self.system = system
        self.claims = claims
        self.claim = claim
        self.until_s = until_s
        self.step_constraint = system if isinstance(system, SystemWithStepConstraint) else None
        # A step property needs the last step unchanged; the others need only its target.
        self.of_state = claim.kind in (PropertyKind.INVARIANT, PropertyKind.DEADLOCK)

    def shorten(self, path: Path) -> Path:
        while True:
            length = len(path.steps)
            path = self.skip_to_later_successor_states(self.remove_loops(path))
            path = self.drop_unneeded_steps(path)
            if len(path.steps) >= length or self.is_out_of_time():
                return path

    def is_out_of_time(self) -> bool:
        return time.monotonic() >= self.until_s

    def satisfies_step_constraint(self, state: State, target: State) -> bool:
        return self.step_constraint is None or self.step_constraint.allows_step(state, target)

    def count_replaceable_steps(self, path: Path) -> int:
        """Return how many steps may be replaced by others that lead to the same state."""
        return len(path.steps) if self.of_state else max(0, len(path.steps) - 1)

    def remove_loops(self, path: Path) -> Path:
        """Remove the loops from a path."""
        end = self.count_replaceable_steps(path)
        kept: list[Transition] = []
        places: dict[State, int] = {path.initial: 0}
        for step in path.steps[:end]:
            place = places.get(step.target)
            if place is None:
                kept.append(step)
                places[step.target] = len(kept)
            else:
                for dropped in kept[place:]:
                    del places[dropped.target]
                del kept[place:]
        return Path(path.initial, (*kept, *path.steps[end:]))

    def skip_to_later_successor_states(self, path: Path) -> Path:
        """Go from each state straight to the last later state that is one step away."""
        end = self.count_replaceable_steps(path)
        states = path.states()[: end + 1]
        places = {state: i for i, state in enumerate(states)}
        steps: list[Transition] = []
        at = 0
        while at < end:
            best, furthest = path.steps[at], at + 1
            for step in () if self.is_out_of_time() else self.system.successors(states[at]):
                place = places.get(step.target, -1)
                if place > furthest and self.satisfies_step_constraint(states[at], step.target):
                    best, furthest = step, place
            steps.append(best)
            at = furthest
        return Path(path.initial, (*steps, *path.steps[end:]))

    def drop_unneeded_steps(self, path: Path) -> Path:
        """Drop every run of steps that the violation does not need, in halving sizes."""
        size = max(1, len(path.steps) // 2)
        while True:
            start = 0
            while start < len(path.steps) and not self.is_out_of_time():
                rest = (*path.steps[:start], *path.steps[start + size :])
                try:
                    shorter = self.replay_to_violation(path.initial, rest)
                except SpecError:  # these steps lead to a run-time error, not to the violation
                    shorter = None
                if shorter is None:
                    start += size
                else:
                    path = shorter
            if size == 1 or self.is_out_of_time():
                return path
            size //= 2

    def replay_to_violation(self, initial: State, steps: Sequence[Transition]) -> Path | None:
        """Replay steps from the initial state up to the violation; None if there is none."""
        taken: list[Transition] = []
        state = initial
        if self.violates_property(state, self.claims.check_initial_state(state)):
            return Path(initial)
        for wanted in steps:
            if self.is_out_of_time():
                return None
            found = next(self.steps_with_same_action_and_arguments(state, wanted), None)
            if found is None:
                if self.skips_disabled:
                    continue
                return None
            taken.append(found)
            if self.claim in self.claims.check_step(state, found.target) or self.violates_property(
                found.target, self.claims.check_state(found.target)
            ):
                return Path(initial, tuple(taken))
            if not self.satisfies_step_constraint(
                state, found.target
            ) or not self.system.is_within_constraints(found.target):
                return None
            state = found.target
        return None

    def steps_with_same_action_and_arguments(
        self, state: State, wanted: Transition
    ) -> Iterator[Transition]:
        """Yield the steps out of ``state`` with the same action and arguments."""
        for step in self.system.successors(state):
            if step.action == wanted.action and step.arguments == wanted.arguments:
                yield step

    def violates_property(self, state: State, broken: Sequence[ViolatedProperty]) -> bool:
        if self.claim.kind is PropertyKind.DEADLOCK:
            return bool(self.claims.check_deadlock(state, len(self.system.successors(state))))
        return self.claim in broken
