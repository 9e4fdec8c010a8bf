"""The steps out of a state, of which those of an action are computed once for the cells it uses.

A proposer of Paxos reads the promises and proposals, in which many states agree. An action for
which this does not pay is found out by counting, and is then taken anew each time.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from operator import itemgetter
from typing import Any

__all__ = ["Steps"]

BEGINNING = 100
"""Nothing is remembered of so many states: a tiny model would only pay for it."""
TRIAL = 1 << 9
MOST = 1 << 15

Triple = tuple[str, Any, Any]
Action = Callable[[Any, list[Triple]], None]
"""It adds its steps out of a state to a list."""


class Steps:
    """Of actions, each with those of so many cells that it reads or writes."""

    def __init__(self, actions: Sequence[tuple[Action, tuple[int, ...]]], cells: int) -> None:
        self._given, self._cells = actions, cells
        self._actions = [action for action, _ in actions]
        self._asked = 0

    def of(self, state: Any) -> list[Triple]:
        if self._asked == BEGINNING:
            for i, (action, used) in enumerate(self._given):
                if 0 < len(used) < self._cells:
                    self._actions[i] = self._remembering(i, action, used)
        self._asked += 1
        steps: list[Triple] = []
        for action in self._actions:
            action(state, steps)
        return steps

    def _remembering(self, number: int, action: Action, used: tuple[int, ...]) -> Action:
        part = itemgetter(*used)
        merged = itemgetter(*(i + self._cells * (i in used) for i in range(self._cells)))
        known: dict[Any, list[Triple]] = {}
        tried_at = self._asked

        def learnt(state: Any) -> list[Triple]:
            nonlocal tried_at
            steps: list[Triple] = []
            action(state, steps)
            if len(known) >= MOST:
                known.clear()
            made = known[part(state)] = [(a, x, None if t == state else t) for a, x, t in steps]
            if len(known) % TRIAL == 0:
                if self._asked - tried_at < 2 * TRIAL:
                    self._actions[number] = action
                tried_at = self._asked
            return made

        def take(state: Any, out: list[Triple]) -> None:
            steps = known.get(part(state))
            for name, arguments, target in learnt(state) if steps is None else steps:
                out.append((name, arguments, state if target is None else merged(state + target)))

        return take
