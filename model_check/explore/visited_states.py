"""The visited set of a search: each state once, numbered in order of discovery, with its parent."""

from __future__ import annotations

from array import array
from collections.abc import Hashable, Iterable

from .system import State

__all__ = ["NO_PARENT", "VisitedStateStore"]

NO_PARENT = -1


class VisitedStateStore:
    """An exact state store: it compares states, and not fingerprints of them.

    In a breadth-first search the numbers grow with the depth, so a frontier is a range of them.
    """

    def __init__(self) -> None:
        self.states: list[State] = []
        self.numbers: dict[State, int] = {}
        self._parents = array("q")

    def __len__(self) -> int:
        return len(self.states)

    def __contains__(self, state: State) -> bool:
        return state in self.numbers

    def add(self, state: State, parent: int = NO_PARENT, key: Hashable = None) -> int:
        """Store a new state that was reached from ``parent``, and return its number.

        With a ``key``, the state is looked up by that key and not by itself.
        """
        number = len(self.states)
        self.numbers[state if key is None else key] = number
        self.states.append(state)
        self._parents.append(parent)
        return number

    def mark_symmetric_states_visited(self, number: int, states: Iterable[State]) -> None:
        """Mark states that are symmetric to a stored one as visited."""
        for state in states:
            self.numbers.setdefault(state, number)

    def number_of_state(self, state: State) -> int | None:
        return self.numbers.get(state)

    def path_to(self, number: int) -> list[State]:
        """Return the states from an initial one to this one, following parents."""
        states = []
        while number != NO_PARENT:
            states.append(self.states[number])
            number = self._parents[number]
        return states[::-1]
