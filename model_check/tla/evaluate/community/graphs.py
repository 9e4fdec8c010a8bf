"""Graphs and relations: the modules Graphs, UndirectedGraphs and Relation.

**Source** the definitions in https://github.com/tlaplus/CommunityModules. As there, an edge that
does not join two nodes of the graph is ignored.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterable
from typing import Any

from ..comparability import is_element
from ..sets import LazySet, Products, Records, Subsets, force_set
from ..standard_modules import (
    Operator,
    evaluation_error,
    function_entries,
    set_elements_in_tlc_order,
)
from ..strict import cap, cup, expect_boolean, expect_set, member, set_of, subset
from ..values import Function, Value, apply, contains, domain, make_canonical_function, show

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


def nodes_of(graph: Value) -> frozenset[Value]:
    return force_set(expect_set(apply(graph, "node")))


def edges_of(graph: Value) -> frozenset[Value]:
    return force_set(expect_set(apply(graph, "edge")))


def ends_of(edge: Value) -> tuple[Value, Value]:
    return apply(edge, 1), apply(edge, 2)


def list_edges_between_nodes(graph: Value) -> list[tuple[Value, Value]]:
    """List the edges that join two nodes of the graph."""
    nodes = nodes_of(graph)
    pairs = Products(nodes, nodes)

    def is_pair_of_nodes(e: Value) -> bool:
        if isinstance(e, tuple) and len(e) == 2 and contains(nodes, e[0]) and contains(nodes, e[1]):
            return True
        return e in pairs  # slower, and raises for a value of another kind

    return [ends_of(e) for e in edges_of(graph) if is_pair_of_nodes(e)]


def edges_in_tlc_order(graph: Value) -> Iterable[Value]:
    return set_elements_in_tlc_order(edges_of(graph))


def directed_adjacency(graph: Value, *, backwards: bool = False) -> Edges:
    after: dict[Value, list[Value]] = {}
    for a, b in list_edges_between_nodes(graph):
        after.setdefault(b if backwards else a, []).append(a if backwards else b)
    return lambda x: after.get(x, ())


def successors(graph: Value, n: Value) -> frozenset[Value]:
    """Return the successors of ``n`` that are nodes. ``n`` itself need not be a node."""
    edges = apply(graph, "edge")
    return frozenset(m for m in nodes_of(graph) if member((n, m), edges))


def predecessors(graph: Value, n: Value) -> frozenset[Value]:
    edges = apply(graph, "edge")
    return frozenset(m for m in nodes_of(graph) if member((m, n), edges))


def descendants(graph: Value, n: Value, *, backwards: bool = False) -> frozenset[Value]:
    if nodes_of(graph) and not is_element(n, nodes_of(graph)):
        raise evaluation_error(f"{show(n)} is not a node of the graph")
    return reachable_from([n], directed_adjacency(graph, backwards=backwards))


def are_connected(m: Value, n: Value, graph: Value, follow: Edges) -> bool:
    """Whether a path leads from ``m`` to ``n``. Both must be nodes; the path may be empty."""
    if not all(is_element(x, nodes_of(graph)) for x in (m, n)):
        return False
    return m == n or n in reachable_from([m], follow)


def is_strongly_connected(graph: Value) -> bool:
    nodes, follow = nodes_of(graph), directed_adjacency(graph)
    return all(reachable_from([n], follow) | {n} == nodes for n in nodes)


def connections(graph: Value) -> Value:
    nodes, follow = nodes_of(graph), directed_adjacency(graph)
    ahead_of = {m: reachable_from([m], follow) | {m} for m in nodes}
    return make_canonical_function({(m, n): n in ahead_of[m] for m, n in all_pairs(nodes)})


def is_bipartite(graph: Value, u: Any, v: Any) -> bool:
    return (
        not cap(u, v)
        and subset(nodes_of(graph), cup(u, v))
        and all(
            (member(a, u) and member(b, v)) or (member(b, u) and member(a, v))
            for a, b in map(ends_of, edges_in_tlc_order(graph))
        )
    )


def transpose(graph: Value) -> Value:
    edges = set_of([ends_of(e)[::-1] for e in edges_of(graph)])
    return Function({"edge": edges, "node": apply(graph, "node")})


def undirected_adjacency(graph: Value) -> Edges:
    """Return the neighbour function of a graph whose edges are sets of nodes."""
    near: dict[Value, set[Value]] = {}
    nodes = nodes_of(graph)
    for edge in [force_set(e) for e in edges_of(graph) if isinstance(e, frozenset | LazySet)]:
        if 1 <= len(edge) <= 2 and subset(edge, nodes):
            for a in edge:
                near.setdefault(a, set()).update(edge - {a} or edge)
    return lambda x: near.get(x, ())


def connected_components(graph: Value) -> frozenset[Value]:
    follow = undirected_adjacency(graph)
    return frozenset(reachable_from([n], follow) | {n} for n in nodes_of(graph))


def simple_paths(graph: Value, follow: Edges) -> frozenset[Value]:
    found: list[tuple[Value, ...]] = [(n,) for n in nodes_of(graph)]
    for path in found:  # grows while it is read
        found += [(*path, n) for n in follow(path[-1]) if n not in path]
    return frozenset(found)


def all_pairs(s: Any) -> frozenset[Value]:
    return frozenset(itertools.product(expect_set(s), repeat=2))


def has_only_nodes_and_edges(graph: Value) -> bool:
    for field in ("node", "edge"):
        expect_set(apply(graph, field))
    return len(domain(graph)) == 2


def is_directed_graph(graph: Value) -> bool:
    if not has_only_nodes_and_edges(graph):
        return False
    return len(list_edges_between_nodes(graph)) == len(edges_of(graph))


def has_cycle(graph: Value) -> bool:
    follow = directed_adjacency(graph)
    return any(n in reachable_from([n], follow) for n in nodes_of(graph))


def is_tree_with_root(graph: Value, root: Value) -> bool:
    """Whether a graph is a tree with this root, where edges lead from a node to its parent."""
    if not is_directed_graph(graph) or not is_element(root, nodes_of(graph)):
        return False
    follow = directed_adjacency(graph)
    return all(
        not list(follow(n))
        if n == root
        else len(list(follow(n))) == 1 and root in reachable_from([n], follow)
        for n in nodes_of(graph)
    )


GRAPHS: dict[str, Operator] = {
    "IsDirectedGraph": is_directed_graph,
    "DirectedSubgraph": lambda g: frozenset(
        Function({"node": n, "edge": e})
        for n in Subsets(nodes_of(g))
        for e in Subsets(cap(edges_of(g), all_pairs(n)))
    ),
    "Transpose": transpose,
    "IsUndirectedGraph": lambda g: (
        is_directed_graph(g) and all((b, a) in edges_of(g) for a, b in list_edges_between_nodes(g))
    ),
    "SimplePath": lambda g: simple_paths(g, directed_adjacency(g)),
    "AreConnectedIn": lambda m, n, g: are_connected(m, n, g, directed_adjacency(g)),
    "IsStronglyConnected": is_strongly_connected,
    "ConnectionsIn": connections,
    "IsTreeWithRoot": is_tree_with_root,
    "GraphUnion": lambda g, h: Function(
        {field: cup(apply(g, field), apply(h, field)) for field in ("edge", "node")}
    ),
    "IsBipartiteWithPartitions": is_bipartite,
    "HasCycle": has_cycle,
    "IsDag": lambda g: is_directed_graph(g) and not has_cycle(g),
    "Successors": successors,
    "AllSuccessors": lambda g, s: frozenset(m for n in expect_set(s) for m in successors(g, n)),
    "Predecessors": predecessors,
    "AllPredecessors": lambda g, s: frozenset(m for n in expect_set(s) for m in predecessors(g, n)),
    "Ancestors": lambda g, n: descendants(g, n, backwards=True),
    "Descendants": descendants,
    "InDegree": lambda g, n: len(predecessors(g, n)),
    "OutDegree": lambda g, n: len(successors(g, n)),
    "Roots": lambda g: nodes_of(g) - frozenset(b for _, b in list_edges_between_nodes(g)),
    "Leaves": lambda g: nodes_of(g) - frozenset(a for a, _ in list_edges_between_nodes(g)),
    "EmptyGraph": lambda: Function({"node": frozenset(), "edge": frozenset()}),
    "UndirectedSubgraph": lambda g: frozenset(
        Function({"node": n, "edge": e})
        for n in Subsets(nodes_of(g))
        for e in Subsets(cap(edges_of(g), all_pairs(n)))
        if all((b, a) in e for a, b in e)
    ),
    "Graphs": lambda s: Records({"node": frozenset({s}), "edge": Subsets(all_pairs(s))}),
}


def is_undirected_graph(graph: Value, *, loops: bool = True) -> bool:
    return has_only_nodes_and_edges(graph) and all(
        1 + (not loops) <= len(expect_set(e)) <= 2 and subset(e, nodes_of(graph))
        for e in edges_in_tlc_order(graph)
    )


UNDIRECTED: dict[str, Operator] = {
    "IsUndirectedGraph": is_undirected_graph,
    "IsLoopFreeUndirectedGraph": lambda g: is_undirected_graph(g, loops=False),
    "UndirectedSubgraph": lambda g: frozenset(
        h
        for h in Records({k: Subsets(apply(g, k)) for k in ("node", "edge")})
        if is_undirected_graph(h)
    ),
    "SimplePath": lambda g: simple_paths(g, undirected_adjacency(g)),
    "AreConnectedIn": lambda m, n, g: are_connected(m, n, g, undirected_adjacency(g)),
    "ConnectedComponents": connected_components,
    "IsStronglyConnected": lambda g: connected_components(g) == frozenset({nodes_of(g)}),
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
    expect_set(s)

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
        not (r(x, y) and r(y, x)) or x == y for x, y in all_pairs_in_tlc_order(s)
    ),
    "IsAsymmetric": lambda r, s: not any(r(x, y) and r(y, x) for x, y in all_pairs_in_tlc_order(s)),
    "IsTransitive": lambda r, s: all(
        r(x, z) for z in s for x, y in all_pairs_in_tlc_order(s) if r(x, y) and r(y, z)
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
