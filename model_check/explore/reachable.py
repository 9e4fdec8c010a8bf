"""Iterate over the reachable states of a transition system in breadth-first order.

This is the traversal for tools that want to look at states: drawings, coverage, comparison and
sampling. It checks no property; the model checker's search is :mod:`.breadth_first`.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from typing import NamedTuple

from .search import Path
from .system import State, System, SystemWithStepConstraint, Transition

__all__ = ["DiscoveredState", "ReachableStates", "filter_by_step_constraint"]


def filter_by_step_constraint(
    system: System, state: State, steps: Sequence[Transition]
) -> Sequence[Transition]:
    """Drop the steps that the system's step constraint (ACTION_CONSTRAINT) excludes."""
    if not isinstance(system, SystemWithStepConstraint):
        return steps
    return [step for step in steps if system.allows_step(state, step.target)]


class DiscoveredState(NamedTuple):
    """A discovered state, with the step that first led to it.

    ``number`` counts states from 0 in order of discovery, and ``depth`` counts the steps from an
    initial state. An initial state has no ``parent``; otherwise that is the source's number.
    """

    state: State
    number: int
    depth: int
    parent: int | None = None
    step: Transition | None = None


class ReachableStates:
    """A lazy breadth-first traversal: iterate over it to visit each reachable state once.

    A state is expanded after the loop body has seen it, or earlier if the body calls
    :meth:`expand`, so leaving the loop saves that work. ``len()`` is the number of states
    discovered so far, visited or not. Without ``successors``, the body chooses the steps to follow,
    and passes them to :meth:`discover_targets`.

    States outside ``within`` are visited but not expanded. States with equal ``key`` count as one,
    and so do a state and its ``aliases``, which are computed once for each new state.

    >>> doubling = lambda x: [Transition("double", (), 2 * x % 7)]
    >>> [(visit.state, visit.depth) for visit in ReachableStates([1], doubling)]
    [(1, 0), (2, 1), (4, 2)]
    """

    def __init__(
        self,
        initial: Iterable[State],
        successors: Callable[[State], Sequence[Transition]] = lambda _: (),
        *,
        within: Callable[[State], bool] | None = None,
        key: Callable[[State], Hashable] | None = None,
        aliases: Callable[[State], Iterable[State]] | None = None,
    ) -> None:
        self._successors = successors
        self._within = within
        self._key = key
        self._aliases = aliases
        self._numbers: dict[Hashable, int] = {}
        self._expanded: DiscoveredState | None = None
        self.visits: list[DiscoveredState] = []
        for state in initial:
            if self._key_of(state) not in self._numbers:
                self._add_discovered_state(DiscoveredState(state, len(self.visits), 0))

    def __len__(self) -> int:
        return len(self.visits)

    def __iter__(self) -> Iterator[DiscoveredState]:
        for visit in self.visits:  # expansion appends to the list
            yield visit
            if visit is not self._expanded:
                self.expand(visit)

    def __contains__(self, state: State) -> bool:
        return self._key_of(state) in self._numbers

    def newest_first(self) -> Iterator[DiscoveredState]:
        """Iterate depth-first instead: visit the latest discovery next. Paths are not shortest.

        >>> halves = lambda x: [Transition("split", (), y) for y in (2 * x, 2 * x + 1) if y < 8]
        >>> [visit.state for visit in ReachableStates([1], halves).newest_first()]
        [1, 3, 7, 6, 2, 5, 4]
        """
        waiting = list(self.visits)
        while waiting:
            visit, known = waiting.pop(), len(self.visits)
            yield visit
            if visit is not self._expanded:
                self.expand(visit)
            waiting += self.visits[known:]

    def expand(self, visit: DiscoveredState) -> Sequence[Transition]:
        """Return the steps out of the state being visited, and discover their targets."""
        is_inside = self._within is None or self._within(visit.state)
        steps = self._successors(visit.state) if is_inside else ()
        self.discover_targets(visit, steps)
        return steps

    def discover_targets(self, visit: DiscoveredState, steps: Iterable[Transition]) -> None:
        """Expand a state by these steps, instead of those that ``successors`` returns."""
        self._expanded = visit
        for step in steps:
            if self._key_of(step.target) not in self._numbers:
                self._add_discovered_state(
                    DiscoveredState(
                        step.target, len(self.visits), visit.depth + 1, visit.number, step
                    )
                )

    def lookup_discovered_state(self, state: State) -> DiscoveredState:
        """Look up a discovered state. **Errors** KeyError for any other."""
        return self.visits[self._numbers[self._key_of(state)]]

    def path_to(self, visit: DiscoveredState) -> Path:
        """Return a shortest path from an initial state to a discovered one."""
        steps: list[Transition] = []
        while visit.parent is not None and visit.step is not None:
            steps.append(visit.step)
            visit = self.visits[visit.parent]
        return Path(visit.state, tuple(reversed(steps)))

    def _key_of(self, state: State) -> Hashable:
        return state if self._key is None else self._key(state)

    def _add_discovered_state(self, visit: DiscoveredState) -> None:
        self.visits.append(visit)
        self._numbers[self._key_of(visit.state)] = visit.number
        for alias in () if self._aliases is None else self._aliases(visit.state):
            self._numbers.setdefault(self._key_of(alias), visit.number)
