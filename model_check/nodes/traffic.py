"""The messages and timers of node code on tables (:class:`~..explore.environment.Traffic`)."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import cache
from typing import Any, cast

from ..explore.environment import TracedStep, hashable
from ..explore.system import State
from .local_graph import Edge, Label
from .system import ClusterState, Move, TabulatedSystem

__all__ = ["TabulatedTraffic"]


class TabulatedTraffic:
    def __init__(self, system: TabulatedSystem) -> None:
        self._system, self._graph = system, system.graph
        self._message = cache(self._show_message)
        self._timers = cache(self._find_timers)

    def _show(self, number: int) -> Any:
        return hashable(self._graph.values.shown(self._graph.values.packed[number]))

    def _show_message(self, number: int) -> tuple[Any, Any, Any]:
        source, to, value = self._graph.messages[number]
        return self._graph.ids[source], self._graph.ids[to], self._show(value)

    def _find_timers(self, local: int, label: Label, edge: Edge) -> frozenset[Any]:
        """Return the timers that a step sets. Its random choices may have several outcomes."""
        graph = self._graph
        if label.action in ("start", "restart"):
            return frozenset()
        outcomes = [x for x, its in graph.outcomes(local, label) if its == edge]
        me = graph.ids[graph.node_of[local]]
        return frozenset((me, self._show(t)) for x in outcomes for t, is_set in x.timers if is_set)

    def steps(self, state: State) -> Iterator[TracedStep]:
        system, graph, now = self._system, self._graph, cast("ClusterState", state)
        for node, local in enumerate(now.locals):
            inbox = [x for x in sorted(now.sent) if graph.messages[x].to == node]
            for label, edges in system.steps_of(local, inbox):
                for edge in edges if label.action != "tick" else ():
                    if (target := system.after(now, node, edge)) is not None:
                        if graph.errors and (error := graph.error_of(edge[0])) is not None:
                            raise error
                        sent = frozenset(map(self._message, graph.batches[edge[1]]))
                        step = system.transition(Move(node, label), target)
                        yield (
                            step.action,
                            step.arguments,
                            step.target,
                            (sent, self._timers(local, label, edge)),
                        )
        for tick in system.list_ticks(now):
            yield tick.action, tick.arguments, tick.target, (frozenset(), frozenset())

    def drop(self, state: State, is_lost: Callable[[Any], bool]) -> State:
        now = cast("ClusterState", state)
        kept = [x for x in now.sent if not is_lost(self._message(x))]
        return ClusterState(now.locals, frozenset(kept))

    def satisfies(self, state: State, constraint: str) -> bool:
        return self._system.satisfies(state, constraint)

    def outputs(self, state: State) -> frozenset[Any]:
        graph = self._graph
        sets = (graph.states[x][graph.outputs] for x in cast("ClusterState", state).locals)
        return frozenset((node, x) for node, own in enumerate(sets) for x in graph.members(own))

    def with_outputs(self, state: State, outputs: frozenset[Any]) -> State:
        graph, now, locals_ = self._graph, cast("ClusterState", state), list[int]()
        for node, local in enumerate(now.locals):
            slots = list(graph.states[local])
            own = frozenset(graph.values.packed[x] for owner, x in outputs if owner == node)
            slots[graph.outputs] = graph.values.number_of_packed(own)
            locals_.append(graph.number_state(tuple(slots)))
        return now._replace(locals=tuple(locals_))
