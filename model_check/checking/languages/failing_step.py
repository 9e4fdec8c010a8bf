"""Name the step of a cluster that raises an error. One line of a handler serves many steps."""

from __future__ import annotations

from contextlib import suppress
from functools import partial

from ....spec.lang.errors import SpecError
from ....spec.lang.execute import Execution, Snapshot, action_parameters
from ...answers.node_steps import append_prints, format_node_step
from ...nodes.system import ClusterState, Move, TabulatedSystem


def find_in_tables(tables: TabulatedSystem, state: ClusterState, error: SpecError) -> str | None:
    graph = tables.graph
    for node, local in enumerate(state.locals):
        inbox = [x for x in sorted(state.sent) if graph.messages[x].to == node]
        with graph.frozen():
            steps = [(x, y) for x, edges in tables.steps_of(local, inbox) for y in edges]
        for label, edge in steps:
            raised = graph.error_of(edge[0])
            if raised and raised.span == error.span and (after := tables.after(state, node, edge)):
                step = tables.transition(Move(node, label), after)
                said = format_node_step(step.action, tables.arguments_by_name(step))
                return append_prints(said, tables.list_prints(state, step))
    return None


def find_in_model(execution: Execution, state: Snapshot, error: SpecError) -> str | None:
    with execution.universe, suppress(SpecError):  # the list of requests may be what fails
        for action, method in execution.actions.items():
            names = action_parameters(execution.protocol, method)
            for arguments in execution.choices(method, partial(execution.thaw, state)):
                try:
                    execution.take(state, action, arguments)
                except SpecError as raised:
                    # A restart is taken by trying those of all nodes.
                    if raised.span == error.span and action != "restart":
                        return format_node_step(action, dict(zip(names, arguments, strict=True)))
    return None
