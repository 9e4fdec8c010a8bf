"""Turn a node class into a protocol, by instantiating the :mod:`.cluster_model` with its types."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from copy import copy
from enum import Enum
from functools import cache
from inspect import getattr_static
from math import prod
from typing import TYPE_CHECKING, Any, ClassVar, Generic, TypeVar

from . import cluster_model
from .callees import named_objects, names_in, reachable_functions
from .diagnostics import Diagnostic
from .draws import DRAWS, count_options, draws_in
from .errors import Span
from .instantiation import instantiate
from .node import HANDLERS, Node, node_types, operation_types, overrides
from .protocol import Protocol
from .resolution import resolve_expression
from .restriction import restrict, trust
from .source import called_from, class_span, hints_of, method_ast, show_type, statements_in
from .stored_types import nested_types
from .values import Const, Map, Set, Sort

__all__ = ["Cluster", "check_requests", "is_in_cluster_model"]

N_co = TypeVar("N_co", bound="Node[Any, Any]", covariant=True)

MAX_OUTCOMES = 128
"""The most random outcomes of a handler. Each of its steps is tried once for each."""

WITHOUT_ACTION = {
    "restart": "no node restarts",
    "timeout": "no timer expires",
    "request": "clients send no request",
}


if TYPE_CHECKING:

    class _Base(Protocol, Generic[N_co]): ...

else:  # the front end reads every base of a protocol, so `Generic` cannot be one
    _Base = {N_co: Protocol}


class Cluster(_Base[N_co]):
    """A cluster of nodes as a protocol: ``class Election(Cluster[Elector])`` adds the properties.

    For a variant ``class Fixed(Elector)``, write ``class FixedElection(Election, Cluster[Fixed])``.
    """

    if TYPE_CHECKING:
        node_class: ClassVar[type[Node[Any, Any]]]
        nodes: Map[Any, N_co]
        sent: Set[tuple[Any, Any, Any]]
        timers: Set[tuple[Any, Any]]
        outputs: Set[tuple[Any, Any]]
        started: Map[Any, bool]
        call_count: int
        calls: Set[tuple[int, Any]]
        returns: Set[tuple[int, int, Any]]
        pending: Map[Any, int | None]

        def start(self, node: Any) -> None: ...
        def restart(self, node: Any) -> None: ...
        def receive(self, node: Any, sender: Any, message: Any) -> None: ...
        def timeout(self, node: Any, timer: Any) -> None: ...
        def request(self, node: Any, request: Any) -> None: ...

    else:

        def __class_getitem__(cls, node_class):
            is_node = isinstance(node_class, type) and Node in node_class.__mro__[1:]
            if cls is not Cluster or not is_node:
                raise Diagnostic.NODE_CLASS.error(
                    called_from(),
                    cls=f"{cls.__name__}[{show_type(node_class)}]",
                    problem="is not a cluster of a node class",
                    advice="write `Cluster[Elector]`, with `class Elector(Node[Id, Message])`",
                )
            return cluster_of(node_class)

    def __init_subclass__(cls) -> None:
        super().__init_subclass__()
        if "node_class" in vars(cls) and Cluster not in cls.__bases__:
            raise Diagnostic.NODE_CLASS.error(
                called_from(),
                cls=cls.__name__,
                problem="sets node_class, which does not change its nodes",
                advice=f"add the base class `Cluster[{show_type(cls.node_class)}]` instead",
            )
        if Cluster not in cls.__bases__:
            restrict(cls, conditions=list(_departures_from_model(cls)))


def _departures_from_model(cluster: type[Any]) -> Iterator[str]:
    """Yield what a cluster excludes although it can happen to running nodes."""
    for name, condition in WITHOUT_ACTION.items():
        if getattr(cluster, name, cluster) is None:
            yield condition
    code = getattr(getattr(cluster, "requests", None), "__code__", None)
    if code is not None and code.co_filename != cluster_model.__file__:
        yield "clients send only the listed requests"


trust(
    Cluster,
    host="a node runs one handler at a time, stores its durable state before any other effect, "
    "keeps its disk, and receives only messages that their sender has sent",
)


@cache
def cluster_of(node_class: type[Any]) -> type[Any]:
    """Build ``Cluster[node_class]``. It extends the clusters of the node's bases, so that it
    precedes them in the method resolution order of a variant."""
    types = node_types(node_class)
    sequential, result = operation_types(node_class) or (None, None)
    (model,) = instantiate(
        cluster_model,
        Id=types.id,
        NodeState=node_class,
        Message=types.message,
        Timer=types.timer,
        Request=types.request,
        Output=types.output,
        Sequential=sequential,
        Result=result,
        new_object=sequential,
        new_node=node_class,
        request_type=types.request,
        outcome_count=_count_outcomes(node_class),
    )
    parents = [cluster_of(x) for x in node_class.__bases__ if Node in x.__mro__[1:]]
    layers = {
        model.DrawsOnMessage: bool(_draws_of(node_class, "on_message")),
        model.DrawsOnTimeout: bool(_draws_of(node_class, "on_timeout")),
        model.DrawsOnRequest: bool(_draws_of(node_class, "on_request")),
        model.DrawsOnStart: bool(_draws_of(node_class, "on_start")),
        model.Choices: any(hasattr(x, "draw_below") for x in parents),
        model.Startup: overrides(node_class, "on_start"),
        model.Operations: sequential is not None,
        model.Outputs: types.output is not None,
        model.ElementRequests: _is_enumerated(types.request),
        model.BoolRequests: types.request is bool,
        model.Requests: types.request is not None,
        model.Timers: types.timer is not None,
        model.Nodes: True,
    }
    members = {"__module__": model.__name__, "__qualname__": "Nodes", "node_class": node_class}
    members |= _copy_constants(node_class)
    members["__doc__"] = model.Nodes.__doc__
    if not overrides(node_class, "on_message"):
        members["receive"] = None
    bases = (*(layer for layer, is_needed in layers.items() if is_needed), *parents, Cluster)
    return type(f"Cluster[{node_class.__name__}]", bases, members)


def _copy_constants(node_class: type[Any]) -> dict[str, Const[Any]]:
    """Return the constants of a node class, for its cluster: models bind those of a protocol."""
    found = {name: getattr_static(node_class, name) for name in dir(node_class)}
    return {name: copy(x) for name, x in found.items() if isinstance(x, Const)}


def _draws_of(node_class: type[Any], handler: str) -> list[ast.Call]:
    """Return the calls of ``random`` in a handler, and in the functions that it may call."""
    functions = reachable_functions(node_class)
    if not any(DRAWS.keys() & set(names_in(f.__code__)) for f in functions):
        return []
    reached = [f for f in functions if f.__name__ == handler]
    for caller in reached:  # the list grows during iteration
        names, objects = set(names_in(caller.__code__)), named_objects(caller)
        called = (f for f in functions if f.__name__ in names or f in objects)
        reached += [f for f in called if f not in reached]
    return [
        call
        for f in reached
        for statement in statements_in(method_ast(f))
        if isinstance(statement, ast.stmt)
        for call in draws_in(statement, method_ast(f))
        if resolve_expression(f, call.func) in DRAWS.values()
    ]


def _count_outcomes(node_class: type[Any]) -> int:
    """Return how many outcomes a handler can have if it evaluates each of its draws once."""
    count = max(prod(map(count_options, _draws_of(node_class, x))) for x in HANDLERS)
    if count > MAX_OUTCOMES:
        raise Diagnostic.NODE_CLASS.error(
            class_span(node_class),
            cls=node_class.__name__,
            problem=f"has a handler with {count:,} random outcomes, and the most is {MAX_OUTCOMES}",
            advice="draw from fewer options; draw a delay in the call of set_timer(), where the "
            "model ignores it",
        )
    return count


def is_in_cluster_model(at: Span | None) -> bool:
    """Return whether a place is in the model itself, of which a node class may use only a part."""
    return at is not None and at.file == cluster_model.__file__


def _is_enumerated(annotation: Any) -> bool:
    return isinstance(annotation, type) and issubclass(annotation, Sort | Enum)


def check_requests(cluster: Any) -> None:
    """Require a cluster to list its requests, unless their type does. **Errors** BP150."""
    kind = node_types(cluster.node_class).request
    code = getattr(getattr(cluster, "requests", None), "__code__", None)
    if not getattr(cluster, "request", None) or code is None or _is_enumerated(kind):
        return
    parts = list(nested_types(kind))
    for part in parts:  # the list grows during iteration
        for hint in hints_of(part).values() if hasattr(part, "__record__") else ():
            parts += (x for x in nested_types(hint) if x not in parts)
    is_finite = not any(x in parts for x in (int, str, bytes, ...))
    if code.co_filename == cluster_model.__file__ and not is_finite:
        raise Diagnostic.NODE_CLASS.error(
            class_span(cluster),
            cls=cluster.__name__,
            problem="does not say which requests clients send",
            advice=f"add `def requests(self, node: {node_types(cluster.node_class).id.__name__}) "
            f"-> frozenset[{show_type(kind)}]`, or use a sort for the data in a request",
        )
