"""Replay a path of the tables in plain Python, with no table between the steps."""

from __future__ import annotations

import copy
from collections.abc import Sequence
from typing import Any

from ...spec.lang.errors import InternalError
from ...spec.lang.execute import Execution, Snapshot
from ...spec.lang.mutable_values import freeze_field
from ...spec.lang.node import hosted_by, overrides, recovered
from ...spec.lang.nodes.roles import has_clock
from ...spec.lang.values import Set
from ..explore.search import Path
from ..explore.system import Transition
from .handlers import as_spec_error
from .system import TabulatedSystem

__all__ = ["replay_in_cluster_model", "replay_on_live_nodes", "take_snapshot"]

HANDLERS = {"receive": "on_message", "timeout": "on_timeout", "request": "on_request"}


def take_snapshot(execution: Execution, whole: Any) -> Snapshot:
    """Convert an instance of the cluster to a state of plain Python."""
    for name, value in vars(whole).items():
        stored = freeze_field(type(whole), name, value)
        vars(whole)[name] = Set(stored) if isinstance(stored, Set) else stored
    return execution.freeze(whole)


def replay_in_cluster_model(system: TabulatedSystem, execution: Execution, path: Path) -> Path:
    """Return the same behaviour with the steps and snapshots of the cluster model.

    **Errors** InternalError if that has no such behaviour; SpecError if it has a run-time error.
    """
    replayed = Path(first := take_snapshot(execution, system.whole(path.initial)))
    if first not in execution.initial():
        raise InternalError("the tables and plain Python have different initial states")
    for number, step in enumerate(path.steps, start=1):
        target = take_snapshot(execution, system.whole(step.target))
        steps = [x for x in execution.steps_of(step.action, replayed.last) if x.state == target]  # type: ignore[arg-type]  # a snapshot
        given = tuple(system.arguments_by_name(step).values())
        if not steps:
            raise InternalError(f"plain Python cannot take step {number} of a counterexample")
        same = next((x for x in steps if x.arguments[: len(given)] == given), steps[0])
        replayed = replayed.extended_by(Transition(same.action, same.arguments, target))
    return replayed


class _CopyingHost:
    def __init__(self, ids: Sequence[Any]) -> None:
        self.ids = ids
        self.sent: list[tuple[Any, Any, Any]] = []

    def send(self, node: Any, to: Any, message: Any) -> None:
        self.sent.append((node, to, copy.deepcopy(message)))

    def broadcast(self, node: Any, message: Any) -> None:
        for to in self.ids:
            self.send(node, to, message)

    def set_timer(self, node: Any, timer: Any, delay_ms: int) -> None:
        pass

    def cancel_timer(self, node: Any, timer: Any) -> None:
        pass

    def reply(self, node: Any, result: Any) -> None:
        pass

    def output(self, node: Any, value: Any) -> None:
        pass


def replay_on_live_nodes(
    system: TabulatedSystem, path: Path, last: Transition | None = None
) -> None:
    """Take the steps on nodes that live from one to the next, as under a host, and then ``last``.

    **Errors** SpecError if a handler raises an exception, or the nodes depart from the tables.
    """
    graph, number = system.graph, system.graph.values.number
    nodes, host = dict(system.whole(path.initial).nodes.items()), _CopyingHost(graph.ids)
    for step in (*path.steps, *filter(None, [last])):
        action, (me, *given), target = step
        if action == "tick":
            for me, node in system.whole(target).nodes.items():
                if has_clock(type(node)):
                    nodes[me].now = node.now
            continue
        arguments = [graph.values.copy(x) if type(x) is int else x for x in given]
        sent = ((a, b, number(x)) for a, b, x in host.sent)
        is_possible = action != "receive" or (given[0], me, given[1]) in sent
        if action == "restart":
            nodes[me] = recovered(nodes[me])
        is_down = action == "restart" and graph.stays_down
        handler = HANDLERS.get(action, "on_start")
        try:
            with hosted_by(host):
                if overrides(type(nodes[me]), handler) and not is_down:
                    getattr(nodes[me], handler)(*arguments)
        except (Exception, SystemExit) as error:
            raise as_spec_error(error) from error
        if step is last:
            return
        expected = graph.states[target.locals[graph.ids.index(me)]]  # type: ignore[attr-defined]  # a ClusterState
        slots = graph.nodes.slots[type(nodes[me])].items()
        if not is_possible or any(number(getattr(nodes[me], x)) != expected[i] for x, i in slots):
            if not graph.values.ordered_dicts or not is_possible:  # a set may have filled a dict
                raise graph.checks.changing_result_error(handler)
