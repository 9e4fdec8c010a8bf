"""Find the node class of a file, and the instance in which it runs."""

from __future__ import annotations

import hashlib
import sys
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from types import ModuleType
from typing import Any

from ....model_check.discovery.discover import find_models, import_target_module
from ....model_check.observed.logs.typed_json import TypedJson, describe_type
from ....spec.lang.errors import UsageError
from ....spec.lang.model import evaluate_assumptions, sorts_of
from ....spec.lang.node import Node, durable_fields, node_types
from ....spec.lang.protocol import Protocol, methods_of
from ....spec.lang.source import class_span
from ....spec.lang.values import Sort, SubsetOf, Universe
from ...address import format_server_name

__all__ = ["SORT_SIZE", "NodeClass"]

SORT_SIZE = 100
"""The number of elements of each sort but that of the nodes."""


class NodeClass:
    """The node class that a target names, in a cluster of ``servers`` nodes.

    ``identity`` spells out the durable fields, for the store. ``protocol`` identifies the messages,
    for the peers. ``cluster`` is the target of a Cluster of this class, if the file has one.

    **Errors** UsageError, SpecError.
    """

    def __init__(self, target: str, servers: int) -> None:
        place, _, name = target.partition("::")
        module = import_target_module(place)
        cls = self.cls = _find_node_class(module, place, name)
        clusters = [k for k, x in vars(module).items() if getattr(x, "node_class", None) is cls]
        self.cluster = f"{place}::{name if name in clusters else clusters[0]}" if clusters else ""
        self._cluster_class: Any = vars(module).get(self.cluster.partition("::")[2])
        used = sorts_of(self._cluster_class) if self._cluster_class else ()
        self.sized_sorts = [x for x in used if not issubclass(x, SubsetOf)]
        types, self.durable = node_types(cls), durable_fields(cls)
        try:
            fields = ", ".join(
                f"{x}: {describe_type(self.durable[x])}" for x in sorted(self.durable)
            )
            messages, *_ = map(describe_type, types[1:])
        except ValueError as error:
            raise UsageError(
                f"{class_span(cls)}: {error}; use int, str, bytes, bool, sorts, enumerations, "
                "records, and collections with the types of their items"
            ) from None
        digest = hashlib.sha256(messages.encode()).hexdigest()[:8]
        self.types, self.identity = types, f"{cls.__name__}({fields})"
        self.protocol = f"{cls.__name__[:100]} on {servers} nodes with the messages {digest}"
        self.universe = self._make_universe(servers)
        self.ids = self.universe.elements[types.id]
        names = {x: repr(x) for elements in self.universe.elements.values() for x in elements}
        self.logged = TypedJson(names)
        self.json = TypedJson(names | {x: format_server_name(x.index) for x in self.ids})

    def list_warnings(self) -> Iterator[str]:
        """Yield the reasons why a verdict about the file does not cover this cluster."""
        cluster, name = self._cluster_class, self.cls.__name__
        if cluster is None:
            yield (
                f"{class_span(self.cls)}: no cluster in this file checks {name}; add a class with "
                f"the base `Cluster[{name}]`"
            )
            return
        at = f"{class_span(cluster)}: {cluster.__name__} is checked only"
        if cluster.restart is None:
            yield f"{at} without restarts; do not restart a node, or remove `restart = None`"
        holds = evaluate_assumptions(Protocol, self.universe)  # those of the quorums
        for assumption, method in methods_of(cluster, "assumption").items():
            with self.universe, suppress(Exception):  # only a model has the cluster's constants
                holds[assumption] = method(cluster.__new__(cluster))
        for assumption in (x for x in holds if not holds[x]):
            yield (
                f"{at} under the assumption {assumption}, which is false with {len(self.ids)} "
                "nodes; run a number of nodes that satisfies it"
            )

    def _make_universe(self, servers: int) -> Universe:
        """Size every sort. A sort of quorums is as in the first model of the cluster."""
        modules = [sys.modules.get(c.__module__) for c in self.cls.__mro__]
        named = [x for module in modules if module for x in vars(module).values()]
        declared = [x for x in _subclasses(Sort) if x.__module__ != Sort.__module__]
        sizes = {x: SORT_SIZE for x in declared if not issubclass(x, SubsetOf)}
        sizes[self.types.id] = servers
        elements = {x: tuple(map(x.element, range(size))) for x, size in sizes.items()}
        if self.cluster and any(x is y for x in declared if x not in sizes for y in named):
            model = find_models(self.cluster)[0].model
            elements |= (
                replace(model, sizes={x: sizes[x] for x in self.sized_sorts}).universe().elements
            )
        return Universe(elements)


def _subclasses(cls: type[Sort]) -> list[type[Sort]]:
    return [y for x in cls.__subclasses__() for y in (x, *_subclasses(x))]


def _find_node_class(module: ModuleType, place: str, name: str) -> type[Node[Any, Any]]:
    """Return the named class, the node class of a named cluster, or the file's last variant."""
    found: dict[str, type[Node[Any, Any]]] = {}
    for key, value in vars(module).items():
        cls = getattr(value, "node_class", value) if isinstance(value, type) else None
        if isinstance(cls, type) and issubclass(cls, Node) and cls is not Node:
            found[key] = cls
    if not found:
        raise UsageError(
            f"{place} has no Node class, and a specification cannot be run; write one with "
            "`ballotproof new --node`, or run "
            "impl.paxos.single_decree, impl.paxos.multi or impl.raft"
        )
    classes = set(found.values())
    leaves = [x for x in classes if not any(y is not x and issubclass(y, x) for y in classes)]
    if name in found or (not name and len(leaves) == 1):
        return found.get(name, leaves[0])
    problem = f"has no node class {name}" if name else "has several node classes"
    choices = " or ".join(sorted(f"{place}::{x.__name__}" for x in classes))
    raise UsageError(f"{place} {problem}; run {choices}")
