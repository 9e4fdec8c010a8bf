"""Which kinds of step does a complete search reach, and sampling not?

    python -m benchmarks.checking.blind_spots TARGET... [--states 300000] [--work 400000]

A *kind* is the class of an input, the fields that it changes and in which direction, and the
classes of the messages that it sends. Each model of node code is searched breadth first, with each
bound raised by one. Its nodes are then sampled, in one shard without takeovers and in one with
them. The handlers run in Python, which shows every call. So a step that the sampler only tries
counts as reached, and the work is a small part of that of ``check``.
"""

from __future__ import annotations

import argparse
from collections.abc import Callable, Sized
from typing import Any

from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import Limits, SearchContext
from ballotproof.model_check.nodes.loading import tabulate
from ballotproof.model_check.nodes.local_graph import Edge, LocalGraph
from ballotproof.model_check.nodes.packed_search import PackedSearch
from ballotproof.model_check.rounds.instances import Growth
from ballotproof.model_check.rounds.search import RoundSearch
from ballotproof.model_check.rounds.simulator import Reading, simulating
from ballotproof.spec.lang.model import Model
from ballotproof.spec.lang.reflection_cache import caching_reflection


def describe_change(name: str, old: Any, new: Any) -> str:
    if isinstance(old, Sized) and isinstance(new, Sized):
        old, new = len(old), len(new)
    if type(old) is int and type(new) is int and old != new:
        return name + ("+" if new > old else "-")
    return name


def record_kinds(graph: LocalGraph) -> set[str]:
    """Return a set that gets the kind of each step which these tables compute from now on."""
    kinds, receive, stimulate = set[str](), graph.receive, graph.stimulate

    def class_of(number: int) -> str:
        return type(graph.values.copy(number)).__name__

    def note(local: int, given: Callable[[], str], edges: list[Edge]) -> list[Edge]:
        for target, batch in edges:
            pairs = zip(graph.nodes.names, graph.states[local], graph.states[target], strict=False)
            copy = graph.values.copy
            changes = [describe_change(x, copy(a), copy(b)) for x, a, b in pairs if a != b]
            sent = sorted({class_of(graph.messages[x].value) for x in graph.batches[batch]})
            kinds.add(f"{given()}: changes [{', '.join(changes)}], sends [{', '.join(sent)}]")
        return edges

    vars(graph)["receive"] = lambda local, x: note(
        local, lambda: class_of(graph.messages[x].value), receive(local, x)
    )
    vars(graph)["stimulate"] = lambda local, x: note(
        local,
        lambda: class_of(x.argument) if x.action == "request" else x.action,
        stimulate(local, x),
    )
    return kinds


def search_completely(model: Model, states: int) -> set[str]:
    with model.universe() as universe:
        tables = tabulate(model, universe, is_translated=True)
        kinds = record_kinds(tables.graph)
        context = SearchContext(Limits(states=states))
        PackedSearch(tables, PropertyChecker(tables, ()), context).run()
    return kinds


def sample(model: Model, work: int, *, tries_takeovers: bool) -> set[str]:
    with simulating(model, Reading(is_translated=True)) as simulator:
        kinds, search = record_kinds(simulator.graph), RoundSearch(simulator, 0)
        search.tries_takeovers = tries_takeovers
        search.run(work)
    return kinds


@caching_reflection()
def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("targets", nargs="+")
    parser.add_argument("--states", type=int, default=300_000)
    parser.add_argument("--work", type=int, default=400_000)
    given = parser.parse_args()
    for found in (x for target in given.targets for x in find_models(target)):
        growth = Growth(found.model)
        larger = growth.instance({}, {x: found.model.constants[x] + 1 for x in growth.bounds})
        reached, unbounded = search_completely(larger, given.states), growth.with_high_bounds()
        plain, other = (sample(unbounded, given.work, tries_takeovers=x) for x in (False, True))
        print(
            f"{found.identity}: {len(reached)} kinds; plain rounds miss {len(reached - plain)}, "
            f"with takeovers {len(reached - other)}, and both {len(reached - plain - other)}",
            flush=True,
        )
        for kind in sorted(reached - plain):
            print(f"  {'only with takeovers' if kind in other else 'never'}: {kind}")


if __name__ == "__main__":
    main()
