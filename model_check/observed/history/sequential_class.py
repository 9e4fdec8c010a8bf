"""The sequential class of a node, as the shared object of the histories that its clients record."""

from __future__ import annotations

import json
from contextlib import suppress
from typing import Any

from ....spec.lang.errors import UsageError
from ....spec.lang.model import sorts_of
from ....spec.lang.node import node_types, operation_types
from ....spec.lang.nodes.description import roles_of
from ....spec.lang.nodes.roles import cluster_types
from ....spec.lang.values import SubsetOf, Universe
from ...discovery.discover import find_models
from ..logs.typed_json import TypedJson
from .objects import SharedObject
from .operation import Operation

__all__ = ["object_of_nodes"]

SORT_SIZE = 100
"""The number of elements of each sort, as in a running node."""


def object_of_nodes(target: str) -> SharedObject:
    """Return the object whose one operation, ``request``, calls ``apply`` of the class that the
    nodes name. Its argument is a request as the client gave it, and its result is JSON text.

    **Errors** UsageError, also from the object's step if the history has no such request.
    """
    clusters = (x.model.protocol for x in find_models(target))
    callers = [(x, cluster_types(roles_of(x)).caller) for x in clusters]
    cluster, node = next((x for x in callers if x[1] is not None), callers[0])
    if node is None or (types := operation_types(node)) is None:
        raise UsageError(f"{target} has no Node class that sets `linearizable_as`")
    sequential, result_type = types
    request_type = node_types(node).request
    sorts = (x for x in sorts_of(cluster) if not issubclass(x, SubsetOf))
    universe = Universe({x: tuple(map(x.element, range(SORT_SIZE))) for x in sorts})
    codec = TypedJson({x: repr(x) for elements in universe.elements.values() for x in elements})

    def parse(text: str) -> Any:
        with suppress(ValueError):
            return codec.decode(json.loads(text), request_type)
        return codec.parse(text, request_type)

    def step(state: str, call: Operation) -> str | None:
        with universe:
            try:
                request = parse(str(call.argument))
                seen = (
                    None
                    if call.pending
                    else codec.decode(json.loads(str(call.result)), result_type)
                )
            except ValueError as error:
                raise UsageError(f"{call} is not a call of {node.__name__}: {error}") from None
            after = codec.decode(json.loads(state), sequential)
            result = after.apply(request)
            is_possible = call.pending or result == seen
            return json.dumps(codec.encode(after, sequential)) if is_possible else None

    with universe:
        first = json.dumps(codec.encode(sequential(), sequential))
    return SharedObject(sequential.__name__, frozenset({"request"}), first, step)
