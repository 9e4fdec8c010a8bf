"""Let the clients of a cluster send the requests that a log shows. Its ``requests()`` lists only
the few that a search tries, and a running node accepts every value of the type."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

from ....spec.lang.model import Model
from ....spec.lang.node import operation_types
from ....spec.lang.source import hints_of
from .read import LogLine
from .typed_json import TypedJson

__all__ = ["admit_logged_requests"]


def admit_logged_requests(model: Model, lines: Sequence[LogLine]) -> Model:
    """Return the model of a cluster with these requests added; any other model as it is."""
    cluster: Any = model.protocol
    if not hasattr(cluster, "node_class") or not getattr(cluster, "request", None):
        return model
    kind, logged = hints_of(cluster.request).get("request"), set[Any]()
    with model.universe() as universe:
        values = TypedJson({x: repr(x) for sort in universe.elements.values() for x in sort})
        for line in lines:
            with suppress(KeyError, TypeError, ValueError):  # validation reports a wrong value
                logged.add(values.decode(line.arguments["request"], kind))
    is_complete = all("request" in x.arguments for x in lines if x.step == "request")
    admitted = frozenset(logged)

    def requests(self: Any, node: Any) -> Any:
        return admitted if is_complete else admitted | cluster.requests(self, node)

    members = {"__module__": cluster.__module__, "__qualname__": cluster.__qualname__}
    variant: Any = type(cluster.__name__, (cluster,), members)
    variant.requests = requests
    if operation_types(cluster.node_class) is not None:
        variant.linearizable = None  # the logs do not order the calls in real time
        model = replace(model, constants={**model.constants, "max_calls": len(lines)})
    return replace(model, protocol=variant) if logged else model
