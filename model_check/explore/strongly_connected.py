"""Tarjan's algorithm for strongly connected components, and the search for fair components.

An infinite behaviour of a finite system visits some states infinitely often. These states, with the
steps that it takes infinitely often, are strongly connected. So a fair behaviour exists if and only
if some strongly connected subgraph has a cycle through all its edges that meets every fairness
condition.

**Source** R. E. Tarjan, "Depth-First Search and Linear Graph Algorithms" (SIAM J. Comput. 1(2),
1972). For strong fairness, where states are removed and the rest is decomposed again: E. A.
Emerson, C.-L. Lei, "Modalities for Model Checking: Branching Time Logic Strikes Back" (Science of
Computer Programming 8, 1987), and O. Lichtenstein, A. Pnueli, "Checking that Finite State
Concurrent Programs Satisfy their Linear Specification" (POPL 1985).
"""

from __future__ import annotations

from array import array
from collections.abc import Iterable, Iterator

from .graph import Concerns, Graph

__all__ = ["fair_components", "strongly_connected_components"]


def strongly_connected_components(
    graph: Graph, nodes: Iterable[int], region: array[int], here: int
) -> Iterator[list[int]]:
    """Yield the strongly connected components among the states whose ``region`` is ``here``, as far
    as they are reachable from ``nodes`` within that region.

    **Order and cost** each component after those that can be reached from it; linear in the steps.
    """
    first, targets = graph.first, graph.targets
    order: dict[int, int] = {}
    low: dict[int, int] = {}  # of the states whose component is not complete
    stack: list[int] = []
    for root in nodes:
        if root in order:
            continue
        order[root] = low[root] = len(order)
        stack.append(root)
        trail, places = [root], [first[root]]
        while trail:
            v, e = trail[-1], places[-1]
            if e < first[v + 1]:
                places[-1] = e + 1
                w = targets[e]
                if region[w] != here:
                    continue
                if w not in order:
                    order[w] = low[w] = len(order)
                    stack.append(w)
                    trail.append(w)
                    places.append(first[w])
                elif w in low and order[w] < low[v]:
                    low[v] = order[w]
                continue
            trail.pop()
            places.pop()
            least = low[v]
            if least == order[v]:
                found = []
                while True:
                    w = stack.pop()
                    del low[w]
                    found.append(w)
                    if w == v:
                        break
                yield found
            elif least < low[trail[-1]]:
                low[trail[-1]] = least


def fair_components(
    graph: Graph, nodes: Iterable[int], inside: bytearray, goal: bytearray | None = None
) -> Iterator[list[int]]:
    """Yield the strongly connected sets of two or more states in which a cycle through all edges is
    fair, and passes a ``goal`` state if that is given.

    Every fair cycle among the states marked ``inside`` that is reachable from ``nodes`` lies in one
    of these sets. States at which a behaviour may stop are not reported.
    """
    region = array("i", bytes(4 * len(graph)))
    for v, marked in enumerate(inside):
        region[v] = -1 if marked else 0
    here = -1
    work: list[tuple[int, list[int]]] = [(here, list(nodes))]
    while work:
        where, starts = work.pop()
        for found in strongly_connected_components(graph, starts, region, where):
            if len(found) == 1 or (goal is not None and not any(goal[v] for v in found)):
                continue
            neglected = _unmet_strong_fairness(graph, found)
            if neglected is None:
                continue
            if not neglected:
                yield found
                continue
            here -= 1
            left = [v for v in found if not graph.sets[graph.enabled[v]] & neglected]
            for v in left:
                region[v] = here
            work.append((here, left))


def _unmet_strong_fairness(graph: Graph, found: list[int]) -> Concerns | None:
    """Return the strong fairness conditions that are enabled among these states and never taken
    between them. Return None if any condition is enabled in all of them and never taken."""
    members = set(found)
    sets, targets, taken = graph.sets, graph.targets, graph.taken
    states = {graph.enabled[v] for v in found}
    somewhere: Concerns = frozenset().union(*(sets[i] for i in states))
    if not somewhere:
        return somewhere
    places = {taken[e] for v in found for e in graph.outgoing_edges(v) if targets[e] in members}
    left = somewhere.difference(*(sets[i] for i in places))
    everywhere = left.intersection(*(sets[i] for i in states))
    return None if everywhere else left & graph.strong
