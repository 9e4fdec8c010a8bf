"""The steps of a recovery on tables (:class:`~..explore.recovery.RecoverySteps`).

They are those that :mod:`..explore.recovery` selects from all events of a state. Here each step of
a node is prepared once, and the steps that a recovery does not take are never built.
"""

from __future__ import annotations

from functools import partial
from typing import cast

from ...spec.lang.fault_assumptions import Kind
from ..explore.environment import Environment, Nodes
from ..explore.system import State
from .local_graph import Edge
from .system import ClusterState, TabulatedSystem

__all__ = ["TabulatedRecoverySteps"]

Outcome = tuple[str, int, frozenset[int]]
"""An action, the next local state, and the messages that it sends to nodes that are up."""

_make_state = partial(tuple.__new__, ClusterState)
"""The constructor of a named tuple is written in Python, and takes three times as long."""


class TabulatedRecoverySteps:
    """For a cluster without time, whose messages may be lost. **Errors** SpecError, NotLocal."""

    def __init__(self, system: TabulatedSystem, environment: Environment, down: Nodes) -> None:
        self._faults = {"restart", *environment.given(Kind.FAULTS_END).methods}
        self._graph = graph = system.graph
        self._up = [node for node, me in enumerate(graph.ids) if me not in down]
        self._receipts: dict[tuple[int, int], list[Outcome]] = {}
        self._others: dict[int, list[Outcome]] = {}

    @staticmethod
    def fits(system: TabulatedSystem, environment: Environment) -> bool:
        is_default = environment.may_lose and environment.keeps_messages
        has_own_faults = bool({*environment.given(Kind.FAULTS_END).methods} - {"request"})
        return is_default and not (has_own_faults or system.graph.ticks_ms)

    def _prepare(self, action: str, edge: Edge) -> Outcome:
        graph, (target, batch) = self._graph, edge
        sent = (x for x in graph.batches[batch] if graph.messages[x].to in self._up)
        return action, target, frozenset(sent)

    def _list_other_steps(self, local: int) -> list[Outcome]:
        graph = self._graph
        labels = [x for x in graph.list_stimuli(local) if x.action not in self._faults]
        found = [
            self._prepare(x.action, edge) for x in labels for edge in graph.stimulate(local, x)
        ]
        self._others[local] = found
        return found

    def _list_receipts(self, local: int, message: int) -> list[Outcome]:
        found = [self._prepare("receive", x) for x in self._graph.receive(local, message)]
        self._receipts[local, message] = found
        return found

    def take(self, state: State, *, timers_wait: bool) -> tuple[dict[State, str], bool]:
        locals_, sent = cast("ClusterState", state)
        messages, targets = self._graph.messages, dict[State, str]()
        for message in sorted(sent):
            node = messages[message].to
            if (outcomes := self._receipts.get((locals_[node], message))) is None:
                outcomes = self._list_receipts(locals_[node], message)
            self._add(targets, locals_, node, sent - {message}, outcomes)
        if targets and timers_wait:
            return targets, True
        for node in self._up:
            if (outcomes := self._others.get(locals_[node])) is None:
                outcomes = self._list_other_steps(locals_[node])
            self._add(targets, locals_, node, sent, outcomes)
        return targets, False

    def _add(
        self,
        targets: dict[State, str],
        locals_: tuple[int, ...],
        node: int,
        sent: frozenset[int],
        outcomes: list[Outcome],
    ) -> None:
        graph, changed = self._graph, [*locals_]
        for action, changed[node], added in outcomes:
            if graph.max_calls is None or graph.admits(locals_[node], node, changed):
                if graph.errors and (error := graph.error_of(changed[node])) is not None:
                    raise error
                targets[_make_state((tuple(changed), sent | added if added else sent))] = action
