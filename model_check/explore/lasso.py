"""Find a short fair lasso: a path from an initial state, followed by a cycle or by stuttering.

Whether a lasso exists is decided exactly (:mod:`.strongly_connected`), but its length is a
heuristic. A behaviour may stop, that is stutter for ever, in a state where no fairness condition is
enabled.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Iterator, Sequence
from operator import itemgetter

from ...spec.lang.classes import dataclass
from .graph import Concerns, Graph
from .strongly_connected import fair_components

__all__ = ["Lasso", "Length", "find_lasso"]

COMPONENTS = 8
ENTRIES = 32
STEPS = 200_000
"""The search for a short cycle examines at most this many components, entry states of each
component, and edges in all."""

Length = tuple[int | None, int | None]
"""The steps before the cycle of a lasso, and those in it. None stands for any number."""


@dataclass(frozen=True, slots=True)
class Lasso:
    """An infinite behaviour, as state numbers. ``path`` leads from an initial state to the start of
    the cycle, and ``cycle`` from there back to it; it is empty if the behaviour stops there."""

    path: tuple[int, ...]
    cycle: tuple[int, ...]

    @property
    def length(self) -> int:
        """The number of steps until the first state of the cycle is reached again."""
        return len(self.path) - 1 + len(self.cycle)


def find_lasso(
    graph: Graph,
    sources: Iterable[int],
    inside: bytearray,
    goal: bytearray | None = None,
    *,
    expected: Length | None = None,
) -> Lasso | None:
    """Return a fair behaviour that stays among the states marked ``inside`` from some state of
    ``sources`` on, and passes ``goal`` infinitely often if that is given. None if there is none.

    A lasso that has the ``expected`` length is not shortened, so that a model which records the
    length keeps passing.
    """
    hunt = _LassoSearch(graph, inside, goal)
    hunt.compute_shortest_paths_from(sources)
    found = [*hunt.lassos_ending_in_stuttering(), *hunt.cyclic_lassos()]
    best = min(found, key=lambda lasso: (lasso.length, len(lasso.cycle)), default=None)
    if best is None or not best.cycle:
        return best
    steps, cycle = expected or (None, None)
    is_as_expected = steps in (None, len(best.path) - 1) and cycle in (None, len(best.cycle))
    return best if is_as_expected and (steps, cycle) != (None, None) else hunt.shorten(best)


class _LassoSearch:
    def __init__(self, graph: Graph, inside: bytearray, goal: bytearray | None) -> None:
        self.graph = graph
        self.inside = inside
        self.goal = goal
        self.before: dict[int, int | None] = {}  # the state before, on the way from a source
        self.steps: dict[int, int] = {}  # from an initial state, by way of a source
        self.budget = STEPS
        self.components: list[list[int]] = []  # the nearest fair ones, each nearest first

    def compute_shortest_paths_from(self, sources: Iterable[int]) -> None:
        """Search breadth first among the states inside, starting each source at its own depth."""
        graph = self.graph
        waiting: dict[int, list[int]] = {}
        for v in sources:
            waiting.setdefault(graph.depth[v], []).append(v)
        level: list[int] = []
        depth = min(waiting, default=0)
        while level or waiting:
            for v in waiting.pop(depth, ()):
                if v not in self.before:
                    self.before[v] = None
                    self.steps[v] = depth
                    level.append(v)
            after = []
            for v in level:
                for e in graph.outgoing_edges(v):
                    w = graph.targets[e]
                    if self.inside[w] and w not in self.before:
                        self.before[w] = v
                        self.steps[w] = depth + 1
                        after.append(w)
            level = after
            depth = depth + 1 if level else min(waiting, default=0)

    def path_to(self, v: int) -> tuple[int, ...]:
        path = []
        at: int | None = v
        source = v
        while at is not None:
            path.append(at)
            source = at
            at = self.before[at]
        return (*self.graph.path_to(source)[:-1], *path[::-1])

    def lassos_ending_in_stuttering(self) -> Iterator[Lasso]:
        """Yield the nearest state in which a behaviour may stop, if there is one."""
        for v in self.before:  # nearest first
            if not self.graph.enabled[v] and (self.goal is None or self.goal[v]):
                yield Lasso(self.path_to(v), ())
                return

    def cyclic_lassos(self) -> Iterator[Lasso]:
        """Yield a short cycle in each of the nearest fair components."""
        found = fair_components(self.graph, list(self.before), self.inside, self.goal)
        nearest = sorted(
            ((min((self.steps[v], v) for v in states), states) for states in found),
            key=itemgetter(0),
        )
        for _, states in nearest[:COMPONENTS]:
            self.components.append(sorted(states, key=lambda v: (self.steps[v], v)))
            yield self.find_short_cycle(self.components[-1])

    def shorten(self, best: Lasso) -> Lasso:
        """Build fair cycles from further states, and cut needless detours out of each."""
        self.budget = STEPS
        entries = (
            (v, members) for x in self.components for members in [set(x)] for v in x[:ENTRIES]
        )
        cycles = itertools.chain(
            [list(best.cycle)],
            (self.build_fair_cycle(v, x) for v, x in entries if self.steps[v] + 2 < best.length),
        )
        for cycle in map(self.remove_detours, cycles):
            entry = min(range(len(cycle)), key=lambda i: self.steps[cycle[i]]) + 1  # used at once
            lasso = Lasso(self.path_to(cycle[entry - 1]), (*cycle[entry:], *cycle[:entry]))
            if lasso.length < best.length:
                best = lasso
            if self.budget <= 0:
                break
        return best

    def remove_detours(self, cycle: list[int]) -> list[int]:
        """Where a fair cycle passes a state twice, keep one of its two parts if that is fair."""
        for i, j in itertools.combinations(range(len(cycle)), 2):
            if cycle[i] == cycle[j] and self.budget > 0:
                self.budget -= len(cycle)
                for part in (cycle[i + 1 : j + 1], cycle[: i + 1] + cycle[j + 1 :]):
                    if self.is_fair(part[-1], part):
                        return self.remove_detours(part)
        return cycle

    def find_short_cycle(self, states: list[int]) -> Lasso:
        """Return a fair cycle through some states of a component, which are given nearest first."""
        members = set(states)
        best = Lasso(self.path_to(states[0]), tuple(self.build_fair_cycle(states[0], members)))
        for start in states[:ENTRIES]:
            if self.budget <= 0 or self.steps[start] + 2 >= best.length:
                break
            cycle = self.shortest_path_to_goal(start, members, _PathGoal(frozenset(), {start}))
            if self.is_fair(start, cycle) and self.steps[start] + len(cycle) < best.length:
                best = Lasso(self.path_to(start), tuple(cycle))
        return best

    def build_fair_cycle(self, start: int, members: set[int]) -> list[int]:
        """Build a fair cycle from ``start``, by always going to the nearest thing that it lacks."""
        cycle: list[int] = []
        while True:
            at = cycle[-1] if cycle else start
            wanted = self.unmet_cycle_goals(start, cycle)
            if not wanted.states and not wanted.concerns:
                if at == start and cycle:
                    return cycle
                wanted = _PathGoal(frozenset(), {start})
            cycle += self.shortest_path_to_goal(at, members, wanted)

    def unmet_cycle_goals(self, start: int, cycle: Sequence[int]) -> _PathGoal:
        """Return what the cycle still lacks: conditions to take, or states to pass."""
        graph = self.graph
        states = [start, *cycle]
        missing = self.fairness_violated_by_cycle(states)
        weak = missing - graph.strong
        wanted: set[int] = set()
        if self.goal is not None and not any(self.goal[v] for v in states):
            wanted = {v for v in self.before if self.goal[v]}
        return _PathGoal(missing, wanted, weak)

    def fairness_violated_by_cycle(self, states: Sequence[int]) -> Concerns:
        """Return the fairness conditions that repeating these states for ever would violate."""
        graph = self.graph
        sets = graph.sets
        enabled = [sets[graph.enabled[v]] for v in states]
        taken: Concerns = frozenset().union(
            *(sets[graph.taken[self.edge_between(v, w)]] for v, w in itertools.pairwise(states))
        )
        somewhere: Concerns = frozenset().union(*enabled) - taken
        everywhere = somewhere.intersection(*enabled)
        return everywhere | (somewhere & graph.strong)

    def is_fair(self, start: int, cycle: Sequence[int]) -> bool:
        meets = self.goal is None or any(self.goal[v] for v in cycle)
        return meets and not self.fairness_violated_by_cycle([start, *cycle])

    def edge_between(self, v: int, w: int) -> int:
        """Return the number of the edge from one state to another."""
        return next(e for e in self.graph.outgoing_edges(v) if self.graph.targets[e] == w)

    def shortest_path_to_goal(self, start: int, members: set[int], wanted: _PathGoal) -> list[int]:
        """Return the states after ``start`` on a shortest path to a goal, within a component."""
        graph = self.graph
        before: dict[int, int] = {}
        waiting = [start]
        seen = {start}
        for v in waiting:  # grows while it is read
            for e in graph.outgoing_edges(v):
                w = graph.targets[e]
                if w not in members:
                    continue
                self.budget -= 1
                if wanted.is_reached_by(graph, e, w):
                    way = [w, v]
                    while way[-1] != start:
                        way.append(before[way[-1]])
                    return way[-2::-1]
                if w not in seen:
                    seen.add(w)
                    before[w] = v
                    waiting.append(w)
        raise AssertionError("a component is strongly connected, and holds what makes it fair")


@dataclass(frozen=True, slots=True)
class _PathGoal:
    """The goal of a path: an edge that takes one of the ``concerns``, one of the ``states``, or a
    state in which one of the ``weak`` conditions is disabled."""

    concerns: Concerns
    states: set[int]
    weak: Concerns = frozenset()

    def is_reached_by(self, graph: Graph, e: int, w: int) -> bool:
        sets = graph.sets
        return (
            w in self.states
            or not self.concerns.isdisjoint(sets[graph.taken[e]])
            or not self.weak <= sets[graph.enabled[w]]
        )
