"""What ``run`` says of a node class before it starts: why a verdict may not cover the cluster."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from typing import Any

from ....model_check.frontend.diagnostics.unused_code_warnings import warn_of_unused_code
from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.model import evaluate_assumptions
from ....spec.lang.nodes.roles import prepares_nodes
from ....spec.lang.protocol import Protocol, methods_of
from ....spec.lang.source import class_span
from .node_class import NodeClass

__all__ = ["list_warnings"]


def list_warnings(code: NodeClass) -> Iterator[str]:
    """Yield the warnings about the cluster, and all that the front end finds in the file."""
    cluster, name = code.cluster_class, code.cls.__name__
    if cluster is None:
        yield (
            f"{class_span(code.cls)}: no cluster in this file checks {name}; add a class with "
            f"the base `Cluster[{name}]`"
        )
    else:
        yield from _warn_of_conditions(code, cluster)
    if code.refusal is not None:
        for error in code.refusal.each:
            if cluster or error.code != Diagnostic.NODE_CLASS.code:  # it lists no requests
                yield f"this runs, but the checker cannot translate it:\n{error}"
        return
    for x in warn_of_unused_code(code.make_model()) if cluster else ():
        yield f"{x.place or class_span(code.cls)}: {x.message}{'; ' * bool(x.advice)}{x.advice}"


def _warn_of_conditions(code: NodeClass, cluster: Any) -> Iterator[str]:
    at = f"{class_span(cluster)}: {cluster.__name__} is checked only"
    if cluster.restart is None:
        yield f"{at} without restarts; do not restart a node, or remove `restart = None`"
    if prepares_nodes(cluster):
        yield f"{at} after its init(), which no host runs; move that code to on_start()"
    holds = evaluate_assumptions(Protocol, code.universe)  # those of the quorums
    for assumption, method in methods_of(cluster, "assumption").items():
        with code.universe, suppress(Exception):  # only a model has the cluster's constants
            holds[assumption] = method(cluster.__new__(cluster))
    for assumption in (x for x in holds if not holds[x]):
        yield (
            f"{at} under the assumption {assumption}, which is false with {len(code.ids)} "
            "nodes; run a number of nodes that satisfies it"
        )
