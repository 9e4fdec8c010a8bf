"""A compact graph of all reachable states, with fairness labels, for checking liveness.

An edge is a pair of different states, whichever actions lead from one to the other, and it takes
the fairness conditions of all those actions. That is enough to tell which behaviours are fair. The
graph refers to the caller's states and does not copy them.

**Order and cost** 12 bytes for each edge and 24 for each state, besides a dict of the states. Every
liveness property is then checked without computing successors again.
"""

from __future__ import annotations

from array import array
from collections.abc import Callable, Hashable, Iterable, Sequence
from typing import Any

from .fairness import Concern, FairnessAssumption, fairness_conditions_taken_by
from .system import State, System, SystemWithFastSuccessors, Transition, deduplication_key_function

__all__ = ["Graph", "build_state_graph", "compute_depths"]

NOT_YET = -1
LOOK_EVERY = 256

Concerns = frozenset[int]


class Graph:
    """A graph in compressed sparse row form. States and fairness conditions are numbered by their
    positions in ``states`` and ``concerns``.

    The edges out of state ``v`` have the numbers from ``first[v]`` to ``first[v + 1]``, and
    ``targets`` has the target of each edge. ``taken`` of an edge and ``enabled`` of a state are
    indices into ``sets``, whose first set is empty. ``depth`` counts the steps of a shortest path
    from an initial state, and ``parent`` is the previous state on that path.
    """

    def __init__(self, states: Sequence[State]) -> None:
        self.states = states
        self.initial: list[int] = []
        self.first = array("q", [0])
        self.targets = array("i")
        self.taken = array("i")
        self.enabled = array("i")
        self.sets: list[Concerns] = [frozenset()]
        self.concerns: list[Concern] = []
        self.strong: Concerns = frozenset()
        self.depth = array("i")
        self.parent = array("i")
        self._set_indices: dict[Concerns, int] = {frozenset(): 0}

    def intern_fairness_condition_set(self, concerns: Concerns) -> int:
        """Return the index of a set in ``sets``, and add the set if it is new."""
        index = self._set_indices.get(concerns)
        if index is None:
            index = self._set_indices[concerns] = len(self.sets)
            self.sets.append(concerns)
        return index

    def __len__(self) -> int:
        return len(self.states)

    def outgoing_edges(self, v: int) -> range:
        """Return the numbers of the edges out of a state."""
        return range(self.first[v], self.first[v + 1])

    def path_to(self, v: int) -> list[int]:
        """Return the states of a shortest path from an initial state."""
        path = []
        while v != NOT_YET:
            path.append(v)
            v = self.parent[v]
        return path[::-1]


def build_state_graph(
    system: System,
    states: Sequence[State],
    demands: Sequence[FairnessAssumption] = (),
    *,
    admits: Callable[[State, State], bool] | None = None,
    look: Callable[[int], None] = lambda _: None,
) -> Graph:
    """Build the graph of the states that a search has expanded.

    A step to another state is left out, but still enables its fairness conditions. So is a step for
    which ``admits`` is false. ``look`` is called periodically with the number of the current state,
    and may raise.

    **Errors** SpecError when the specification has a run-time error.
    """
    builder = _GraphBuilder(system, states, demands)
    builder.admits = admits
    for v in range(len(states)):
        if v % LOOK_EVERY == 0:
            look(v)
        builder.add_edges(v)
    return builder.finish()


class _GraphBuilder:
    def __init__(
        self, system: System, states: Sequence[State], demands: Sequence[FairnessAssumption]
    ) -> None:
        self.system = system
        self.demands = demands
        self.list_steps: Callable[[State], Sequence[tuple[str, Any, State]]] = system.successors
        if not demands and isinstance(system, SystemWithFastSuccessors):
            self.list_steps = system.successor_tuples
        self.graph = Graph(states)
        self.admits: Callable[[State, State], bool] | None = None
        keys = states if system.key is None else map(system.key, states)
        self.numbers: dict[Hashable, int] = {key: v for v, key in enumerate(keys)}
        self._concerns: dict[Concern, int] = {}
        self._labels: dict[tuple[object, ...], int] = {}
        self._unions: dict[tuple[int, int], int] = {}

    def add_edges(self, v: int) -> None:
        """Add the edges out of the next state."""
        graph, numbers, labels = self.graph, self.numbers, self._labels
        state = graph.states[v]
        found: dict[int, int] = {}
        enabled = 0
        key_of, admits = self.system.key, self.admits
        for action, arguments, target in self.list_steps(state):
            if target == state and key_of is None:
                continue
            label = labels.get((action, arguments)) if self.demands else 0
            if label is None:
                step = Transition(action, arguments, target)
                label = labels[action, arguments] = self._fairness_label(step)
            if label:
                enabled = self._union_of_fairness_labels(enabled, label)
            if admits is not None and not admits(state, target):
                continue
            number = numbers.get(target if key_of is None else key_of(target))
            if number is not None and number != v:
                known = found.get(number, 0)
                found[number] = self._union_of_fairness_labels(known, label) if label else known
        graph.targets.extend(found.keys())
        graph.taken.extend(found.values())
        graph.enabled.append(enabled)
        graph.first.append(len(graph.targets))

    def _fairness_label(self, step: Transition) -> int:
        """Return the index of the set of fairness conditions that a step takes."""
        numbers = set()
        for concern in fairness_conditions_taken_by(self.demands, step):
            number = self._concerns.setdefault(concern, len(self._concerns))
            numbers.add(number)
        return self.graph.intern_fairness_condition_set(frozenset(numbers))

    def _union_of_fairness_labels(self, a: int, b: int) -> int:
        if a == b or not a or not b:
            return a or b
        place = self._unions.get((a, b))
        if place is None:
            sets = self.graph.sets
            place = self._unions[a, b] = self.graph.intern_fairness_condition_set(sets[a] | sets[b])
        return place

    def finish(self) -> Graph:
        graph = self.graph
        graph.concerns = list(self._concerns)
        graph.strong = frozenset(
            i for i, (number, _) in enumerate(graph.concerns) if self.demands[number].strong
        )
        initial = map(
            self.numbers.get, map(deduplication_key_function(self.system), self.system.initial())
        )
        graph.initial = list(dict.fromkeys(v for v in initial if v is not None))
        compute_depths(graph, graph.initial)
        return graph


def compute_depths(graph: Graph, initial: Iterable[int]) -> None:
    """Compute the depth and the parent of every state."""
    graph.depth = array("i", [NOT_YET]) * len(graph)
    graph.parent = array("i", [NOT_YET]) * len(graph)
    depth, parent, targets = graph.depth, graph.parent, graph.targets
    waiting = list(initial)
    for v in waiting:
        depth[v] = 0
    for v in waiting:  # grows while it is read
        for e in graph.outgoing_edges(v):
            w = targets[e]
            if depth[w] == NOT_YET:
                depth[w] = depth[v] + 1
                parent[w] = v
                waiting.append(w)
