"""Best-first search with backtracking for a behaviour that explains a log with long gaps.

A node is a state with the number of lines explained so far. Each line has its own queue, ordered as
in weighted A* (Pohl, 1970) by the unlogged steps taken plus a distance: how far the state is from
the next value that the log reports for each variable. Half of the effort goes to the furthest line,
a quarter to the one before, and so on. The order only affects speed: when all queues are empty,
every behaviour has been tried.
"""

from __future__ import annotations

import heapq
import itertools
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from ....spec.lang.execute import Snapshot
from ....spec.lang.values import Map, Sort
from ...answers.value_formatting import render, render_map_key
from .json_values import logged_json_matches_value, strings_in_json
from .line_matching import ActionPath, LogLineMatcher, Reached
from .read import LogLine

__all__ = ["BacktrackingResult", "explain_log_by_backtracking"]

DISTANCE_WEIGHT = 3
RARE_STEP_COST = 6
"""The extra cost of steps that are tried late: restarts, and those with an element of a large sort
that the log never names, such as one of many terms."""
LARGE_SORT = 5
LOOKAHEAD = 50
"""The distance takes this many lines into account."""


@dataclass(frozen=True, slots=True)
class BacktrackingResult:
    """The most lines that a behaviour explains, and the states found after that many.

    ``limit`` says what cut the search short. It is None if the search was exhaustive.
    """

    explained: int
    states: Reached
    limit: str | None


def explain_log_by_backtracking(
    search: LogLineMatcher, lines: Sequence[LogLine], max_gap: int | None, budget: int
) -> BacktrackingResult:
    """Search with at most ``max_gap`` consecutive unlogged steps, and ``budget`` of them in all."""
    with search.execution.universe:
        return _BacktrackingSearch(search, lines, max_gap).run(budget)


class _BacktrackingSearch:
    def __init__(
        self, search: LogLineMatcher, lines: Sequence[LogLine], max_gap: int | None
    ) -> None:
        self.search, self.lines, self.max_gap = search, lines, max_gap
        self.queues: dict[int, list[tuple[int, int, int, bool, Snapshot, ActionPath]]] = {}
        self.seen: dict[int, dict[Snapshot, ActionPath]] = {0: {}}
        self.order = itertools.count()
        self.steps = 0
        self.gap_reached = False
        self.targets: dict[int, list[tuple[str, Any, Any]]] = {}
        named = {x for line in lines for x in strings_in_json([line.arguments, line.state])}
        large = [sort for sort, size in search.model.sizes.items() if size > LARGE_SORT]
        self.rare = {x for sort in large for x in sort if render(x) not in named}

    def run(self, budget: int) -> BacktrackingResult:
        for state in list(self.search.execution.initial()):
            if self.search.satisfies_invariants(None, state):
                self.enqueue_state_and_logged_successors(0, 0, state, ())
        limit = None
        for turn in itertools.count(1):
            if not self.queues or len(self.lines) in self.seen:
                break
            if self.steps > budget + len(self.lines):
                limit = f"the search stopped after trying {budget:,} steps"
                break
            back = min((turn & -turn).bit_length(), len(self.queues))
            self.expand_best_node(heapq.nlargest(back, self.queues)[-1])
        if limit is None and self.gap_reached:
            limit = f"the search was limited by --unseen {self.max_gap}"
        explained = max(self.seen)
        return BacktrackingResult(explained, list(self.seen[explained].items()), limit)

    def enqueue_state_and_logged_successors(
        self, explained: int, gap: int, state: Snapshot, way: ActionPath
    ) -> None:
        """Queue a state, and every state that the next lines lead to without an unlogged step."""
        work = [(explained, gap, state, way)]
        while work:
            explained, gap, state, way = work.pop()
            seen = self.seen.setdefault(explained, {})
            if state in seen:
                continue
            seen[state] = way
            if explained == len(self.lines):
                return
            cost = gap + DISTANCE_WEIGHT * self.estimate_steps_to_next_logged_values(
                explained, state
            )
            node = (cost, next(self.order), gap, False, state, way)
            heapq.heappush(self.queues.setdefault(explained, []), node)
            for name, new in list(self.search.matching_successors(self.lines[explained], state)):
                self.steps += 1
                if not name or self.search.satisfies_invariants(state, new):
                    work.append((explained + 1, 0, new, (name, False, way)))

    def expand_best_node(self, explained: int) -> None:
        """Take the common unlogged steps from a node; its rare ones when it comes up again."""
        queue = self.queues[explained]
        cost, _, gap, rare, state, way = heapq.heappop(queue)
        if not rare:
            heapq.heappush(queue, (cost + RARE_STEP_COST, next(self.order), gap, True, state, way))
        for name, new in list(self.unlogged_steps(state, rare)):
            self.steps += 1
            if new in self.seen[explained] or not self.search.satisfies_invariants(state, new):
                continue
            if gap == self.max_gap:
                self.gap_reached = True
                break
            self.enqueue_state_and_logged_successors(explained, gap + 1, new, (name, True, way))
        if not queue:
            del self.queues[explained]

    def unlogged_steps(self, state: Snapshot, rare: bool) -> Iterator[tuple[str, Snapshot]]:
        execution = self.search.execution
        for name in self.search.unseen or ():
            if name not in execution.actions:
                if rare:
                    yield from ((name, step.state) for step in execution.steps_of(name, state))
                continue
            for arguments in list(self.search.candidate_arguments(name, state)):
                if rare == any(isinstance(x, Sort) and x in self.rare for x in arguments):
                    if (new := execution.take(state, name, arguments)) is not None:
                        yield name, new

    def estimate_steps_to_next_logged_values(self, explained: int, state: Snapshot) -> int:
        """Estimate the number of steps to the values that the log reports next."""
        there = self.search.execution.thaw(state)
        if explained not in self.targets:
            self.targets[explained] = self.next_logged_values(explained, there)
        return sum(
            _distance_to_logged_value(
                said, getattr(there, name) if key is None else getattr(there, name)[key]
            )
            for name, key, said in self.targets[explained]
        )

    def next_logged_values(self, explained: int, there: Any) -> list[tuple[str, Any, Any]]:
        """Return each variable, or key of a map, with the next value that the log gives it."""
        found: dict[tuple[str, Any], Any] = {}
        for line in self.lines[explained : explained + LOOKAHEAD]:
            for name, said in line.state.items():
                value = getattr(there, name)
                if not isinstance(value, Map):
                    found.setdefault((name, None), said)
                    continue
                for key in value._entries:
                    if render_map_key(key) in said:
                        found.setdefault((name, key), said[render_map_key(key)])
        return [(name, key, said) for (name, key), said in found.items()]


def _distance_to_logged_value(said: Any, value: Any) -> int:
    """Return 0 for a match; else the difference of two numbers or lengths, and at least 1."""
    if logged_json_matches_value(said, value):
        return 0
    if type(said) is int and type(value) is int:
        return abs(said - value)
    if isinstance(value, tuple) and isinstance(said, list):
        return max(1, abs(len(said) - len(value)))
    if isinstance(value, tuple) and isinstance(said, dict) and "length" in said:
        return int(abs(said["length"] - len(value)))
    return 1
