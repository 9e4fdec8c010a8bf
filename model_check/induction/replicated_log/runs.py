"""Sample deep runs of a cluster with the search by rounds, as plain Python objects."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import closing, suppress
from dataclasses import replace
from functools import cache
from typing import Any, NamedTuple, get_args

from ....spec.lang.errors import SpecError, Unsupported
from ....spec.lang.model import Model, constants_of
from ....spec.lang.quorum import majority
from ....spec.lang.values import TotalOrder
from ...native.step.compiled_node import compile_steps
from ...nodes.local_graph import NotLocal
from ...rounds.instances import Growth, is_admissible, needs_whole_states, why_not_sampled
from ...rounds.search import RoundSearch
from ...rounds.simulator import LocalStep, Reading, simulating

__all__ = ["Handler", "Run", "Step", "sample_runs"]

PLAN = ((3, 120_000, 70), (5, 40_000, 20), (4, 10_000, 8), (2, 10_000, 10), (1, 1_000, 4))
"""The nodes, the work of the search, and the runs taken from it. A proof covers a single server
too, which is elected and commits in other handlers."""
MORE_ROUNDS = 20

Envelope = tuple[Any, Any, Any]
"""A sender, a recipient and a message."""


class Handler(NamedTuple):
    """An action of the cluster, and the class of its message if it has one."""

    action: str
    message: type | None = None


class Step(NamedTuple):
    """A node takes an input, and then has this ``state``, and these ``outputs`` and ``timers``."""

    handler: Handler
    node: Any
    sender: Any
    input: Any
    state: Any
    sends: tuple[Envelope, ...]
    outputs: tuple[tuple[Any, Any], ...]
    timers: tuple[tuple[Any, Any], ...]


class Run(NamedTuple):
    """The values of a run have their meaning only within its ``universe``."""

    universe: Any
    initial: dict[Any, Any]
    steps: Sequence[Step]


def sample_runs(models: Sequence[Model]) -> list[Run]:
    """Return the planned runs, on one to five nodes as far as the assumptions allow."""
    sampled = (x for x in models if not (why_not_sampled(x) or needs_whole_states(x)))
    growths, runs = [*map(Growth, sampled)], list[Run]()
    for nodes, work, count in PLAN:
        nearest = sorted(growths, key=lambda x: abs(x.count_nodes(x.written) - nodes))
        if model := next(filter(None, (_instance(x, nodes) for x in nearest)), None):
            with suppress(NotLocal, SpecError):
                runs += _sample(model, *((work, count) if runs else PLAN[0][1:]))
    return runs


def _instance(growth: Growth, nodes: int) -> Model | None:
    """A proof covers every size that the assumptions allow, whatever a constant was meant for."""
    written = growth.count_nodes(growth.written)
    if (model := growth.for_sampling(max(nodes, written)) or growth.for_sampling(written)) is None:
        return None
    values = {x: max(n, 2) for x, n in model.sizes.items() if not issubclass(x, TotalOrder)}
    if growth.roles[1:] and nodes != growth.count_nodes(model):
        return None
    roles = {x: max(model.sizes[x], 2) if growth.roles[1:] else nodes for x in growth.roles}
    model = replace(model, sizes={**model.sizes, **values, **roles})
    raised = replace(model, constants={**model.constants, **dict(_parameters_for(growth, nodes))})
    # Unanimous elections are rare, and the written quorums may not fit this size.
    usual = replace(raised, quorums=dict.fromkeys(model.quorums, majority))
    return next(filter(is_admissible, (usual if nodes % 2 else raised, raised, model)), None)


def _parameters_for(growth: Growth, nodes: int) -> Iterator[tuple[str, Any]]:
    """A threshold of one shows no node that waits for a second reply, and two voters none that
    lags. So a set of most nodes gets at least three, and a set of few the remaining one."""
    model, every = growth.written, {*range(1, nodes + 1)}
    for name, value in growth.parameters.items():
        kind = constants_of(model.protocol)[name].annotation()
        if type(value) is int:
            yield name, value + max(0, nodes - 3)
        elif isinstance(value, set | frozenset) and get_args(kind) == (*growth.roles,):
            few = {nodes} if nodes > 3 else set[int]()
            yield name, every - few if 2 * len(value) >= growth.count_nodes(model) else few


def _sample(model: Model, work: int, count: int) -> list[Run]:
    program = None
    with suppress(Unsupported):  # the Python handlers then run
        program = compile_steps(model)
    with (
        simulating(model, Reading(is_translated=True)) as simulator,
        closing(RoundSearch(simulator, 0, program)) as search,
    ):
        graph = simulator.graph
        search.run(work)

        @cache
        def envelope(number: int) -> Envelope:
            source, to, value = graph.messages[number]
            return graph.ids[source], graph.ids[to], graph.values.copy(value)

        @cache
        def convert(step: LocalStep) -> Step:
            label, node = simulator.label_of(step.event), graph.ids[step.node]
            handler, sender, given = Handler(label.action), node, None
            if step.event >= 0:
                sender, _, given = envelope(step.event)
                handler = Handler(label.action, type(given))
            elif label.argument >= 0:
                given = graph.values.copy(label.argument)
            state = graph.nodes.copy(graph.states[step.target])
            rows = (tuple(graph.whole_field(x, [step.target])) for x in ("outputs", "timers"))
            return Step(handler, node, sender, given, state, (*map(envelope, step.sends),), *rows)

        initial = dict(graph.build_cluster(graph.initial, ()).nodes.items())
        trails = search.continue_rare_runs(count, MORE_ROUNDS)
        runs = ([convert(x) for x in trail if isinstance(x, LocalStep)] for trail in trails)
        return [Run(simulator.system.universe, initial, x) for x in runs]
