"""State the steps of one local state as a rule for many: what they read, and what they write.

Slots are those of :meth:`Handlers.flatten`. To list a slot that is not read is safe.
"""

from __future__ import annotations

from collections.abc import Sequence

from .effects import Effects
from .local_graph import Edge, LocalGraph

__all__ = ["Step", "find_steps", "list_steps"]

Step = tuple[int, Sequence[tuple[int, int]]]
"""The number of a batch of messages, and the new values of some slots."""


def find_steps(graph: LocalGraph, local: int, message: int) -> tuple[list[Step], list[int]]:
    """Return the steps of a node that can receive a message, or for -1 those that need none. Also
    return the slots on which they depend, apart from ``me``."""
    if message < 0:
        return _find_spontaneous_steps(graph, local)
    graph.enabled.add("receive")
    state = graph.states[local]
    outcomes, reads = graph.handlers.flat_effects(state, graph.input_of_message(message))
    steps, host_slots = list_steps(graph, state, outcomes)
    return steps, reads + host_slots


def list_steps(
    graph: LocalGraph, state: tuple[int, ...], outcomes: Sequence[Effects]
) -> tuple[list[Step], list[int]]:
    """Return the steps that the outcomes of a call make, and the slots on which that depends."""
    steps, reads = list[Step](), list[int]()
    for effects in outcomes:
        batch = graph.number_batch(effects.sends)
        if slots := graph.list_host_slots(effects):
            reads += slots
            for after in graph.states_after(state, effects._replace(writes=())):
                steps.append((batch, (*effects.writes, *[(x, after[x]) for x in slots])))
        elif batch or effects.writes:
            steps.append((batch, effects.writes))
    return steps, reads


def _find_spontaneous_steps(graph: LocalGraph, local: int) -> tuple[list[Step], list[int]]:
    handlers, state = graph.handlers, graph.states[local]
    before, steps = handlers.flatten(state), list[Step]()
    reads = [graph.stage, *range(len(graph.nodes.names), len(state)), *sorted(graph.slots_of_time)]

    def add_step(edge: Edge, assigned: set[int]) -> None:
        after = enumerate(handlers.flatten(graph.states[edge[0]]))
        steps.append((edge[1], [(i, x) for i, x in after if x != before[i] or i in assigned]))

    for _, edge in graph.steps_of_time(local):
        add_step(edge, set())
    if graph.is_in_tick([local]):
        return steps, [graph.stage]
    stimuli = [*graph.list_stimuli(local)]
    reads += handlers.expand(sorted(graph.slots_of_requests))
    for label in stimuli:
        calls = graph.trace = []
        try:
            edges = graph.stimulate(local, label)
        finally:
            graph.trace = None
        assigned = _add_reads([handlers.flat_effects(*x) for x in calls], reads)
        for edge in edges:
            graph.enabled.add(label.action)
            add_step(edge, assigned)
    return steps, [*dict.fromkeys(reads)]


def _add_reads(calls: list[tuple[list[Effects], list[int]]], reads: list[int]) -> set[int]:
    """Return the slots that the first call of a step assigns in every outcome. The later calls, as
    of a restart, do not see their old values. Any other slot that is assigned counts as read."""
    assigned = set[int]()
    for i, (outcomes, slots) in enumerate(calls):
        reads += [x for x in slots if x not in assigned]
        written = [{slot for slot, _ in x.writes} for x in outcomes]
        if written and not i:
            assigned = written[0].intersection(*written)
        reads += sorted(set[int]().union(*written) - assigned)
    return assigned
