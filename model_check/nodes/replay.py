"""Replay a path of the tables in plain Python, with no table between the steps."""

from __future__ import annotations

from contextlib import suppress
from typing import Any, cast

from ...spec.lang.errors import InternalError
from ...spec.lang.execute import Execution, Snapshot
from ...spec.lang.mutable_values import freeze_field
from ...spec.lang.protocol import Disabled
from ...spec.lang.values import Set
from ..explore.search import Path
from ..explore.system import Transition
from .effects import Choices
from .live_nodes import LiveNode
from .system import HANDLED, ClusterState, TabulatedSystem

__all__ = ["replay_in_cluster_model", "replay_on_live_nodes", "take_snapshot"]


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


def replay_on_live_nodes(
    system: TabulatedSystem, path: Path, last: Transition | None = None
) -> None:
    """Take the steps on nodes that live from one to the next, as under a host, and then ``last``.

    **Errors** SpecError if a handler raises an exception, or the nodes depart from the tables.
    """
    graph = system.graph
    nodes = [LiveNode(graph, place) for place in range(len(graph.ids))]
    for source, step in zip(path.states(), path.steps, strict=False):
        targets = cast("ClusterState", step.target).locals
        if step.action == "tick":
            for live, target in zip(nodes, targets, strict=True):
                live.pass_time(target)
        elif step.action in HANDLED:
            node, label = system.label_of(step)
            nodes[node].take(label, system.effects_of(source, step), targets[node])
    if last is not None:
        node, label = system.label_of(last)
        with suppress(Disabled):
            nodes[node].run(label, Choices())
