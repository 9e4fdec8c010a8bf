"""Give a subclass of a node class the cluster of its base.

``class Eager(Raft)`` is a whole variant. Its *implied cluster* is what its author would otherwise
write, ``class EagerCluster(RaftCluster, Cluster[Eager])``, so no tool can tell the two forms apart.
"""

from __future__ import annotations

import sys
from types import ModuleType
from typing import Any

from ..cluster import cluster_of
from ..contract.binding import find_declaration
from ..diagnostics import Diagnostic
from ..node import Node
from ..source import annotated_names, class_span, place_class_at
from .description import is_layer, is_node_class, roles_of

__all__ = ["advise_on_missing_base", "as_protocol", "cluster_for", "implying_node", "variants_in"]

_IMPLIED: dict[type[Any], type[Any]] = {}
"""The implied cluster of each node class for which one was needed."""


def as_protocol(given: Any) -> Any:
    """Return the cluster of a node class, and anything else as it is. **Errors** BP150."""
    return cluster_for(given) if is_node_class(given) else given


def cluster_for(node: type[Any]) -> type[Any]:
    """Return the cluster that the file of a node class has for it, or else the implied one.

    **Errors** BP150 if it has no contract, and no cluster has properties for it or for a base.
    """
    if node not in _IMPLIED:
        if (written := _find_own_cluster(node)) is not None:
            return written
        _IMPLIED[node] = _imply_cluster(node)
    return _IMPLIED[node]


def implying_node(cluster: object) -> type[Any] | None:
    """Return the node class of an implied cluster, and None for anything else."""
    return next((x for x in roles_of(cluster) if _IMPLIED.get(x) is cluster), None)


def variants_in(module: ModuleType) -> list[type[Any]]:
    """Return the node classes that a module defines, and that can have an implied cluster."""
    nodes = dict.fromkeys(filter(is_node_class, vars(module).values()))
    return [x for x in nodes if x.__module__ == module.__name__ and _list_base_clusters(x)]


def advise_on_missing_base(cluster: type[Any]) -> str | None:
    """Return advice for a cluster of a variant that does not extend the cluster of its base."""
    bases = [x for role in roles_of(cluster) for x in _list_base_clusters(role)]
    if not bases or issubclass(cluster, bases[0]):
        return None
    name, listed = bases[0].__name__, ", ".join(x.__name__ for x in cluster.__bases__)
    return (
        f"to get the models and properties of the base, write `class {cluster.__name__}({name}, "
        f"{listed}):`, with `from {bases[0].__module__} import {name}`"
    )


def _find_own_cluster(node: type[Any]) -> type[Any] | None:
    """Return the first cluster of a node class in its file, preferring one that has a model."""
    names = getattr(sys.modules.get(node.__module__), "__dict__", {})
    models = names.get("MODELS")
    listed = models if isinstance(models, list | tuple) else ()
    candidates = [*(getattr(x, "protocol", None) for x in listed), *names.values()]
    return next((x for x in candidates if node in roles_of(x) and not is_layer(x)), None)


def _list_base_clusters(node: type[Any]) -> list[type[Any]]:
    """Return the clusters of a node's bases, without those that another of them extends."""
    bases = filter(is_node_class, node.__mro__[1:])
    found = [*filter(None, map(_find_own_cluster, bases))]
    return [x for x in found if not any(x in other.__mro__[1:] for other in found)]


def _imply_cluster(node: type[Any]) -> type[Any]:
    name = f"{node.__name__}Cluster"
    if not (bases := _list_base_clusters(node)) and find_declaration((node,)) is None:
        advice = f"add `class {name}(Cluster[{node.__name__}]):` with an `@invariant`"
        if any(hasattr(x, "__kind__") for x in vars(node).values()):
            advice = f"move its properties to `class {name}(Cluster[{node.__name__}]):`"
            if not annotated_names(node) and Node not in node.__bases__:
                advice = f"write `class {node.__name__}(Cluster[{node.__bases__[0].__name__}]):`"
        raise Diagnostic.NODE_CLASS.error(
            class_span(node),
            cls=node.__name__,
            problem="has no properties to check",
            advice=advice,
        )
    while any(x.__name__ == name for base in bases for x in base.__mro__):
        name = f"My{name}"  # as for `class Raft(raft.Raft)`: a written proof names both clusters
    inherited = (x for base in bases for x in roles_of(base))
    roles = [*dict.fromkeys(node if issubclass(node, x) else x for x in inherited)] or [node]
    cluster = type(name, (*bases, cluster_of(*roles)), {"__module__": node.__module__})
    place_class_at(cluster, node)
    return cluster
