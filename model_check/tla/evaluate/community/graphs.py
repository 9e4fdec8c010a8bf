"""Graphs and relations: the modules Graphs, UndirectedGraphs and Relation.

**Source** the definitions in https://github.com/tlaplus/CommunityModules. As there, anything that
is not an edge between two nodes of the graph is ignored.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterable
from typing import Any

from ..sets import Records, Subsets
from ..standard_modules import (
    Operator,
    evaluation_error,
    function_entries,
    set_elements_in_tlc_order,
)
from ..strict import cap, expect_boolean, expect_set
from ..values import Function, Value, apply, make_canonical_function, show

__all__ = ["GRAPHS", "RELATION", "UNDIRECTED"]

Edges = Callable[[Value], Iterable[Value]]


def reachable_from(starts: Iterable[Value], follow: Edges) -> frozenset[Value]:
    """Return the nodes that are reachable in one or more steps."""
    found: dict[Value, None] = {}
    waiting = list(starts)
    while waiting:
        for y in follow(waiting.pop()):
            if y not in found:
                found[y] = None
                waiting.append(y)
    return frozenset(found)


def list_edges_between_nodes(graph: Value) -> list[tuple[Value, Value]]:
    """List the edges that join two nodes of the graph."""
    nodes = graph["node"]
    return [
        e
        for e in graph["edge"]
        if isinstance(e, tuple) and len(e) == 2 and e[0] in nodes and e[1] in nodes
    ]


def edges_in_tlc_order(graph: Value) -> Iterable[Value]:
    return set_elements_in_tlc_order(graph["edge"])


def directed_adjacency(graph: Value) -> Edges:
    after: dict[Value, list[Value]] = {}
    for a, b in list_edges_between_nodes(graph):
        after.setdefault(a, []).append(b)
    return lambda x: after.get(x, ())


def successors(graph: Value, n: Value) -> frozenset[Value]:
    """Return the successors of ``n`` that are nodes. ``n`` itself need not be a node."""
    return frozenset(m for m in graph["node"] if (n, m) in graph["edge"])


def predecessors(graph: Value, n: Value) -> frozenset[Value]:
    return frozenset(m for m in graph["node"] if (m, n) in graph["edge"])


def descendants(graph: Value, n: Value) -> frozenset[Value]:
    if graph["node"] and n not in graph["node"]:
        raise evaluation_error(f"{show(n)} is not a node of the graph")
    return reachable_from([n], directed_adjacency(graph))


def are_connected(m: Value, n: Value, graph: Value, follow: Edges) -> bool:
    """Whether a path leads from ``m`` to ``n``. Both must be nodes; the path may be empty."""
    nodes = graph["node"]
    return m in nodes and n in nodes and (m == n or n in reachable_from([m], follow))


def is_bipartite(graph: Value, u: Any, v: Any) -> bool:
    return (
        not cap(u, v)
        and graph["node"] <= u | v
        and all((a in u and b in v) or (b in u and a in v) for a, b in edges_in_tlc_order(graph))
    )


def transpose(graph: Value) -> Value:
    edges = frozenset((b, a) for a, b in graph["edge"])
    return Function({"edge": edges, "node": graph["node"]})


def undirected_adjacency(graph: Value) -> Edges:
    """Return the neighbour function of a graph whose edges are sets of nodes."""
    near: dict[Value, set[Value]] = {}
    for edge in graph["edge"]:
        if isinstance(edge, frozenset) and 1 <= len(edge) <= 2 and edge <= graph["node"]:
            for a in edge:
                near.setdefault(a, set()).update(edge - {a} or edge)
    return lambda x: near.get(x, ())


def connected_components(graph: Value) -> frozenset[Value]:
    follow = undirected_adjacency(graph)
    return frozenset(reachable_from([n], follow) | {n} for n in graph["node"])


def simple_paths(graph: Value, follow: Edges) -> frozenset[Value]:
    found: list[tuple[Value, ...]] = [(n,) for n in graph["node"]]
    for path in found:  # grows while it is read
        found += [(*path, n) for n in follow(path[-1]) if n not in path]
    return frozenset(found)


def all_pairs(s: Any) -> frozenset[Value]:
    return frozenset(itertools.product(s, repeat=2))


def is_directed_graph(graph: Value) -> bool:
    return set(graph) == {"node", "edge"} and graph["edge"] <= all_pairs(graph["node"])


def has_cycle(graph: Value) -> bool:
    return any(n in reachable_from([n], directed_adjacency(graph)) for n in graph["node"])


def is_tree_with_root(graph: Value, root: Value) -> bool:
    """Whether a graph is a tree with this root, where edges lead from a node to its parent."""
    if not is_directed_graph(graph) or root not in graph["node"]:
        return False
    follow = directed_adjacency(graph)
    return all(
        not list(follow(n))
        if n == root
        else len(list(follow(n))) == 1 and root in reachable_from([n], follow)
        for n in graph["node"]
    )


GRAPHS: dict[str, Operator] = {
    "IsDirectedGraph": is_directed_graph,
    "DirectedSubgraph": lambda g: frozenset(
        Function({"node": n, "edge": e})
        for n in Subsets(g["node"])
        for e in Subsets(cap(g["edge"], all_pairs(n)))
    ),
    "Transpose": transpose,
    "IsUndirectedGraph": lambda g: (
        is_directed_graph(g) and all((b, a) in g["edge"] for a, b in edges_in_tlc_order(g))
    ),
    "SimplePath": lambda g: simple_paths(g, directed_adjacency(g)),
    "AreConnectedIn": lambda m, n, g: are_connected(m, n, g, directed_adjacency(g)),
    "IsStronglyConnected": lambda g: all(
        reachable_from([n], directed_adjacency(g)) | {n} == g["node"] for n in g["node"]
    ),
    "ConnectionsIn": lambda g: make_canonical_function(
        {
            (m, n): m == n or n in reachable_from([m], directed_adjacency(g))
            for m, n in all_pairs(g["node"])
        }
    ),
    "IsTreeWithRoot": is_tree_with_root,
    "GraphUnion": lambda g, h: Function(
        {"edge": g["edge"] | h["edge"], "node": g["node"] | h["node"]}
    ),
    "IsBipartiteWithPartitions": is_bipartite,
    "HasCycle": has_cycle,
    "IsDag": lambda g: is_directed_graph(g) and not has_cycle(g),
    "Successors": successors,
    "AllSuccessors": lambda g, s: frozenset(m for n in expect_set(s) for m in successors(g, n)),
    "Predecessors": predecessors,
    "AllPredecessors": lambda g, s: frozenset(m for n in expect_set(s) for m in predecessors(g, n)),
    "Ancestors": lambda g, n: descendants(transpose(g), n),
    "Descendants": descendants,
    "InDegree": lambda g, n: len(predecessors(g, n)),
    "OutDegree": lambda g, n: len(successors(g, n)),
    "Roots": lambda g: g["node"] - frozenset(b for _, b in list_edges_between_nodes(g)),
    "Leaves": lambda g: g["node"] - frozenset(a for a, _ in list_edges_between_nodes(g)),
    "EmptyGraph": lambda: Function({"node": frozenset(), "edge": frozenset()}),
    "UndirectedSubgraph": lambda g: frozenset(
        Function({"node": n, "edge": e})
        for n in Subsets(g["node"])
        for e in Subsets(cap(g["edge"], all_pairs(n)))
        if all((b, a) in e for a, b in e)
    ),
    "Graphs": lambda s: Records({"node": frozenset({s}), "edge": Subsets(all_pairs(s))}),
}


def is_undirected_graph(graph: Value, *, loops: bool = True) -> bool:
    return set(graph) == {"node", "edge"} and all(
        1 + (not loops) <= len(expect_set(e)) <= 2 and e <= graph["node"]
        for e in edges_in_tlc_order(graph)
    )


UNDIRECTED: dict[str, Operator] = {
    "IsUndirectedGraph": is_undirected_graph,
    "IsLoopFreeUndirectedGraph": lambda g: is_undirected_graph(g, loops=False),
    "UndirectedSubgraph": lambda g: frozenset(
        h for h in Records({k: Subsets(g[k]) for k in ("node", "edge")}) if is_undirected_graph(h)
    ),
    "SimplePath": lambda g: simple_paths(g, undirected_adjacency(g)),
    "AreConnectedIn": lambda m, n, g: are_connected(m, n, g, undirected_adjacency(g)),
    "ConnectedComponents": connected_components,
    "IsStronglyConnected": lambda g: connected_components(g) == frozenset({g["node"]}),
    "UndirectedGraphs": lambda s: Records(
        {"node": frozenset({s}), "edge": Subsets(frozenset(map(frozenset, all_pairs(s))))}
    ),
}


# --------------------------------------------------------------------------------- relations
def make_function_relation_predicate(test: Callable[[Callable[..., bool], Any], bool]) -> Operator:
    """Turn a law into an operator on a relation given as a Boolean function of two arguments."""
    return lambda r, s: test(
        lambda x, y: expect_boolean(apply(r, (x, y))), [*set_elements_in_tlc_order(s)]
    )


def make_operator_relation_predicate(test: Callable[[Callable[..., bool], Any], bool]) -> Operator:
    return lambda op, s: test(
        lambda x, y: expect_boolean(op(x, y)), [*set_elements_in_tlc_order(s)]
    )


def transitive_closure(r: Value, s: Any, *, reflexive: bool) -> Value:
    def related_to(x: Value) -> list[Value]:
        return [y for y in s if expect_boolean(apply(r, (x, y)))]

    ahead_of = {x: reachable_from([x], related_to) | ({x} if reflexive else set()) for x in s}
    return make_canonical_function({(x, y): y in ahead_of[x] for x in s for y in s})


def all_pairs_in_tlc_order(elements: Iterable[Value]) -> Iterable[tuple[Value, Value]]:
    r"""Return the pairs in the order of ``\A x, y \in S`` in TLC, where x varies fastest."""
    return ((x, y) for y, x in itertools.product(elements, repeat=2))


LAWS: dict[str, Callable[[Callable[..., bool], Any], bool]] = {
    "IsReflexive": lambda r, s: all(r(x, x) for x in s),
    "IsIrreflexive": lambda r, s: not any(r(x, x) for x in s),
    "IsSymmetric": lambda r, s: all(r(x, y) == r(y, x) for x, y in all_pairs_in_tlc_order(s)),
    "IsAntiSymmetric": lambda r, s: all(
        x == y or not (r(x, y) and r(y, x)) for x, y in all_pairs_in_tlc_order(s)
    ),
    "IsAsymmetric": lambda r, s: not any(r(x, y) and r(y, x) for x, y in all_pairs_in_tlc_order(s)),
    "IsTransitive": lambda r, s: all(
        r(x, z) for x, y in all_pairs_in_tlc_order(s) if r(x, y) for z in s if r(y, z)
    ),
}
LAWS |= {
    "IsStrictlyPartiallyOrdered": lambda r, s: (
        LAWS["IsIrreflexive"](r, s) and LAWS["IsAntiSymmetric"](r, s) and LAWS["IsTransitive"](r, s)
    ),
    "IsPartiallyOrdered": lambda r, s: (
        LAWS["IsReflexive"](r, s) and LAWS["IsAntiSymmetric"](r, s) and LAWS["IsTransitive"](r, s)
    ),
}
LAWS |= {
    "IsStrictlyTotallyOrdered": lambda r, s: (
        LAWS["IsStrictlyPartiallyOrdered"](r, s)
        and all(x == y or r(x, y) or r(y, x) for x, y in all_pairs_in_tlc_order(s))
    ),
    "IsTotallyOrdered": lambda r, s: (
        LAWS["IsPartiallyOrdered"](r, s)
        and all(r(x, y) or r(y, x) for x, y in all_pairs_in_tlc_order(s))
    ),
}

RELATION: dict[str, Operator] = {
    **{name: make_function_relation_predicate(law) for name, law in LAWS.items()},
    **{f"{name}Under": make_operator_relation_predicate(law) for name, law in LAWS.items()},
    "TransitiveClosure": lambda r, s: transitive_closure(r, s, reflexive=False),
    "ReflexiveTransitiveClosure": lambda r, s: transitive_closure(r, s, reflexive=True),
    "IsConnected": lambda r, s: all(
        v for _, v in function_entries(transitive_closure(r, s, reflexive=True))
    ),
}
