"""Memoise the successors of each action by the cells that it reads or writes.

A Paxos proposer reads only the promises and proposals, on which many states agree. If an action's
hit rate is too low, it is no longer memoised.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from operator import itemgetter
from typing import Any

__all__ = ["SuccessorCache"]

WARM_UP_STATES = 100
"""Nothing is memoised for this many states at the start: a tiny model would not benefit."""
HIT_RATE_WINDOW = 1 << 9
MAX_ENTRIES = 1 << 15

Triple = tuple[str, Any, Any]
Action = Callable[[Any, list[Triple]], None]
"""An action appends its steps from a state to a list."""


class SuccessorCache:
    """Computes successors from actions, each given with the cells that it reads or writes."""

    def __init__(self, actions: Sequence[tuple[Action, tuple[int, ...]]], cells: int) -> None:
        self._given, self._cells = actions, cells
        self._actions = [action for action, _ in actions]
        self._asked = 0

    def successors_of(self, state: Any) -> list[Triple]:
        if self._asked == WARM_UP_STATES:
            for i, (action, used) in enumerate(self._given):
                if 0 < len(used) < self._cells:
                    self._actions[i] = self._memoise_action(i, action, used)
        self._asked += 1
        steps: list[Triple] = []
        for action in self._actions:
            action(state, steps)
        return steps

    def _memoise_action(self, number: int, action: Action, used: tuple[int, ...]) -> Action:
        part = itemgetter(*used)
        merged = itemgetter(*(i + self._cells * (i in used) for i in range(self._cells)))
        known: dict[Any, list[Triple]] = {}
        tried_at = self._asked

        def compute_and_store(state: Any) -> list[Triple]:
            nonlocal tried_at
            steps: list[Triple] = []
            action(state, steps)
            if len(known) >= MAX_ENTRIES:
                known.clear()
            result = known[part(state)] = [(a, x, None if t == state else t) for a, x, t in steps]
            if len(known) % HIT_RATE_WINDOW == 0:
                if self._asked - tried_at < 2 * HIT_RATE_WINDOW:
                    self._actions[number] = action
                tried_at = self._asked
            return result

        def append_successors(state: Any, out: list[Triple]) -> None:
            steps = known.get(part(state))
            for name, arguments, target in compute_and_store(state) if steps is None else steps:
                out.append((name, arguments, state if target is None else merged(state + target)))

        return append_successors
