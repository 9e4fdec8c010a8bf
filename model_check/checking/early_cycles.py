"""Look for violations of liveness in the states that an unfinished search has reached.

A fair cycle among some reachable states is a real counterexample, since enabledness is computed
from all steps. The engines keep their states in forms of their own, so the first states are listed
again, breadth first, and ever larger prefixes of that list are examined.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from contextlib import suppress

from ...spec.lang.errors import SpecError
from ..explore.search import (
    Exploration,
    Finding,
    LimitReached,
    Limits,
    RuntimeErrorFound,
    SearchContext,
    SearchProgress,
    StopReason,
)
from ..explore.system import State, System, SystemWithStepConstraint
from ..support.time_limit import Deadline

__all__ = ["CycleFinder", "EarlyCycleSearch"]

CycleFinder = tuple[System, Callable[[Sequence[State], SearchContext], list[Finding]]]
"""A system without reductions, and what finds violations of liveness among some of its states."""

FIRST_STATES, GROWTH = 64, 3
FIRST_LOOK_S = 1.0
SHARE = 0.05
"""While a search runs, the looks take about this share of its time."""
LAST_LOOK_S, LAST_LOOK_SHARE = 5.0, 0.25
"""After a limit they go on for this long, or for this share of the search's time if that is more.
After a time limit, which they exceed, they take a fifth of that."""
MOST_INITIAL_STATES = 20_000


class EarlyCycleSearch:
    """Watches one search through its progress reports."""

    def __init__(self, load: Callable[[], CycleFinder | None], context: SearchContext) -> None:
        self._load, self._context, self._report = load, context, context.report
        self._finder: CycleFinder | None = None
        self._depths: dict[State, int] = {}
        self._states: list[State] = []
        self._expanded = self._examined = 0
        self._is_over = False
        self._start_s = time.monotonic()
        self._spent_s = self._last_s = 0.0
        self.findings: list[Finding] = []

    def report(self, so_far: SearchProgress) -> None:
        """Pass a report on, and look if it is time. **Errors** LimitReached to end the search."""
        if self._report is not None:
            self._report(so_far)
        if self.findings:  # another engine has taken over from the one that was stopped
            raise LimitReached(StopReason.TIME)
        allowed_s = SHARE * (elapsed_s := time.monotonic() - self._start_s) - self._spent_s
        if elapsed_s < FIRST_LOOK_S or allowed_s < GROWTH * self._last_s:
            return
        if self._examined < so_far.states > so_far.initial <= MOST_INITIAL_STATES:
            self._look(so_far.states, Deadline(self._context.deadline.cap(4 * allowed_s)))
        if self.findings:
            raise LimitReached(StopReason.TIME)

    def time_after_limit(self, found: Exploration) -> float:
        """Return the seconds for the last look at a search that a limit has stopped."""
        seconds = max(LAST_LOOK_S, LAST_LOOK_SHARE * found.seconds)
        left_s = self._context.deadline.left_s
        return seconds if left_s is None else max(seconds / 5, min(seconds, left_s))

    def look_after_limit(self, found: Exploration, deadline: Deadline) -> None:
        """Examine as many of the states of a stopped search as the time allows."""
        self._is_over |= found.initial > MOST_INITIAL_STATES or found.states <= found.initial
        while not (self.findings or self._is_over) and self._examined < found.states:
            if deadline.left_s == 0:
                break
            self._look(found.states, deadline)

    def _look(self, most: int, deadline: Deadline) -> None:
        start_s, count = time.monotonic(), min(most, max(FIRST_STATES, GROWTH * self._examined))
        if self._finder is None and not self._is_over:
            self._finder = self._load()
        if self._finder is None or self._is_over:
            self._is_over = True
            return
        system, find = self._finder
        try:
            with suppress(LimitReached):
                self._list_states(system, count, deadline)
                context = SearchContext(Limits(seconds=deadline.left_s))
                self.findings = find(self._states[:count], context)
                if context.deadline.left_s != 0:
                    self._examined = count
        except (SpecError, RuntimeErrorFound):  # the search reports it if it gets that far
            self._is_over = True
        self._last_s = time.monotonic() - start_s
        self._spent_s += self._last_s

    def _list_states(self, system: System, count: int, deadline: Deadline) -> None:
        states, depths, most_depth = self._states, self._depths, self._context.limits.depth
        allows = system.allows_step if isinstance(system, SystemWithStepConstraint) else None
        if not states:
            states += filter(system.is_within_constraints, system.initial())
            depths.update(dict.fromkeys(states, 1))
        while self._expanded < len(states) < count:
            if deadline.left_s == 0:
                raise LimitReached(StopReason.TIME)
            state = states[self._expanded]
            for _, _, target in system.successors(state) if depths[state] != most_depth else ():
                if target not in depths and system.is_within_constraints(target):
                    if allows is None or allows(state, target):
                        depths[target] = depths[state] + 1
                        states.append(target)
            self._expanded += 1
