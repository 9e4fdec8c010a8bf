"""Turn a node class into a protocol, by instantiating the :mod:`.cluster_model` with its types."""

from __future__ import annotations

import ast
import sys
from collections.abc import Iterator
from copy import copy
from enum import Enum
from functools import cache
from inspect import getattr_static
from math import prod
from random import Random
from typing import TYPE_CHECKING, Any, ClassVar, Generic, TypeVar, TypeVarTuple

from . import cluster_model, cluster_roles, cluster_time
from .callees import named_objects, names_in, reachable_functions
from .diagnostics import Diagnostic
from .draws import DRAWS, count_options, delay_calls, draws_in
from .errors import Span
from .instantiation import instantiate
from .node import HANDLERS, Node, node_types, operation_types, overrides
from .protocol import Protocol
from .resolution import resolve_expression
from .restriction import restrict, trust
from .roles import (
    NodesOfRoles,
    accepted_by,
    cluster_types,
    has_clock,
    node_fields,
    role_classes,
    timing_of,
)
from .source import called_from, class_span, hints_of, method_ast, show_type, span_in, statements_in
from .stored_types import nested_types
from .values import Const, Map, Set, Sort

__all__ = ["MODEL_FILES", "Cluster", "check_requests", "is_in_cluster_model"]

N_co = TypeVar("N_co", bound="Node[Any, Any]", covariant=True)
Roles = TypeVarTuple("Roles")

MAX_OUTCOMES = 128
"""The most random outcomes of a handler. Each of its steps is tried once for each."""

MODEL_FILES = frozenset(x.__file__ for x in (cluster_model, cluster_roles, cluster_time))

WITHOUT_ACTION = {
    "restart": "no node restarts",
    "timeout": "no timer expires",
    "request": "clients send no request",
    "tick": "no time passes",
}


if TYPE_CHECKING:

    class _Base(Protocol, Generic[N_co, *Roles]): ...

else:  # the front end reads every base of a protocol, so `Generic` cannot be one
    _Base = {(N_co, *Roles): Protocol}


class Cluster(_Base[N_co, *Roles]):
    """A cluster of nodes as a protocol: ``class Election(Cluster[Elector])`` adds the properties.

    For a variant ``class Fixed(Elector)``, write ``class FixedElection(Election, Cluster[Fixed])``.
    ``Cluster[Client, Server]`` has several roles, each with a sort of its own.
    """

    if TYPE_CHECKING:
        node_class: ClassVar[type[Node[Any, Any]]]  # the first of the node_classes
        node_classes: ClassVar[tuple[type[Node[Any, Any]], ...]]
        nodes: Map[Any, N_co]
        sent: Set[tuple[Any, Any, Any]]
        timers: Set[tuple[Any, Any]]
        outputs: Set[tuple[Any, Any]]
        waits: Set[tuple[Any, Any, int]]
        deadlines: Set[tuple[Any, Any, int]]
        started: Map[Any, bool]
        time_ms: int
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

        def __class_getitem__(cls, given):
            classes = given if isinstance(given, tuple) and given else (given,)
            are_nodes = all(isinstance(x, type) and Node in x.__mro__[1:] for x in classes)
            if cls is not Cluster or not are_nodes:
                raise Diagnostic.NODE_CLASS.error(
                    called_from(),
                    cls=f"{cls.__name__}[{', '.join(map(show_type, classes))}]",
                    problem="is not a cluster of a node class",
                    advice="write `Cluster[Elector]`, with `class Elector(Node[Id, Message])`",
                )
            return cluster_of(*classes)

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
    if timing := timing_of(getattr(cluster, "node_classes", ())):
        yield f"clocks drift by at most {timing.drift_percent}%"
        if hasattr(cluster, "timeout") and timing.pause_ms is not None:
            yield f"no timer is over {timing.pause_ms} ms late"
    code = getattr(getattr(cluster, "requests", None), "__code__", None)
    if code is not None and code.co_filename != cluster_model.__file__:
        yield "clients send only the listed requests"


trust(
    Cluster,
    host="a node runs one handler at a time, stores its durable state before any other effect, "
    "keeps its disk, and receives only messages that their sender has sent",
)


@cache
def cluster_of(*classes: Any) -> type[Any]:
    """Build ``Cluster[classes]``. It extends the clusters of the nodes' bases, so that it precedes
    them in the method resolution order of a variant."""
    types, timing, has_roles = cluster_types(classes), timing_of(classes), len(classes) > 1
    model, time = _instantiate_model(classes)
    parents = [
        cluster_of(*classes[:i], base, *classes[i + 1 :])
        for i, cls in enumerate(classes)
        for base in cls.__bases__
        if Node in base.__mro__[1:]
    ]

    def draws(handler: str) -> bool:
        return any(_draws_of(x, handler) for x in classes)

    has_start = timing is not None or any(overrides(x, "on_start") for x in classes)
    layers = {
        model.DrawsOnMessage: draws("on_message"),
        model.DrawsOnTimeout: draws("on_timeout"),
        model.DrawsOnRequest: draws("on_request"),
        model.DrawsOnStart: draws("on_start"),
        model.Choices: any(hasattr(x, "draw_below") for x in parents),
        **_choose_layers_of_time(time, classes),
        model.Startup: has_start,
        model.Operations: types.caller is not None,
        model.Outputs: types.output is not None,
        model.ElementRequests: _is_enumerated(types.request),
        model.BoolRequests: types.request is bool,
        model.Requests: types.request is not None,
        model.Timers: types.timer is not None,
    }
    first, last = _make_layers_of_roles(classes, has_start=has_start) if has_roles else ([], [])
    members = {"__module__": model.__name__, "__qualname__": "Nodes", "node_classes": classes}
    members |= {"node_class": classes[0], "__doc__": model.Nodes.__doc__}
    members |= {name: x for cls in classes for name, x in _copy_constants(cls).items()}
    if has_roles:
        members["nodes"] = NodesOfRoles()
    if not any(overrides(x, "on_message") for x in classes):
        members["receive"] = None
    needed = (layer for layer, is_needed in layers.items() if is_needed)
    bases = (*first, *needed, *last, model.Nodes, *parents, Cluster)
    return type(f"Cluster[{', '.join(x.__name__ for x in classes)}]", bases, members)


def _instantiate_model(classes: tuple[Any, ...]) -> tuple[Any, Any]:
    """Return the instances of :mod:`.cluster_model` and, if it is needed, :mod:`.cluster_time`."""
    types, timing = cluster_types(classes), timing_of(classes)
    caller = types.caller or classes[0]
    sequential, result = operation_types(caller) or (None, None)
    calls = node_types(caller)
    limits: dict[str, Any] = {}
    if timing is not None:
        limits = {"drift_percent": timing.drift_percent, "pause_ms": timing.pause_ms or 0}
    model, *time = instantiate(
        cluster_model,
        *[cluster_time] * bool(limits),
        without=("Nodes.nodes",) if classes[1:] else (),
        Id=types.id,
        NodeState=classes[0],
        Message=types.message,
        Timer=types.timer,
        Request=types.request,
        Output=types.output,
        Sequential=sequential,
        Result=result,
        Requester=types.requester,
        Outputter=types.outputter,
        Caller=calls.id,
        Call=calls.request,
        call_classes=role_classes(caller, calls.request, types.request),
        new_object=sequential,
        new_node=classes[0],
        request_type=types.request,
        outcome_count=max(map(_count_outcomes, classes)),
        **limits,
    )
    return model, next(iter(time), None)


def _choose_layers_of_time(time: Any, classes: tuple[Any, ...]) -> dict[Any, bool]:
    if (timing := timing_of(classes)) is None:
        return {}
    for cls in classes:
        _refuse_random_delays(cls)
    has_timers = cluster_types(classes).timer is not None
    return {
        time.Deadlines: has_timers and timing.pause_ms is not None,
        time.Delays: has_timers,
        time.Clocks: len(classes) == 1 and has_clock(classes[0]),
        time.Horizon: any(map(has_clock, classes)),
        time.Time: True,
    }


def _refuse_random_delays(node_class: type[Any]) -> None:
    """The model takes one outcome of a call that draws a delay (:func:`.draws.delay_calls`)."""
    for function in reachable_functions(node_class):
        names = set(names_in(function.__code__))
        for call in delay_calls(method_ast(function)) if "set_timer" in names else ():
            assert isinstance(call, ast.Call)
            owner = getattr(resolve_expression(function, call.func), "__self__", None)
            if isinstance(owner, Random):
                raise Diagnostic.NODE_CLASS.error(
                    span_in(function.__code__.co_filename, call),
                    cls=node_class.__name__,
                    problem="draws a delay, which a model with time would not vary",
                    advice="give the least delay; the host draws one of up to twice that",
                )


def _make_layers_of_roles(
    classes: tuple[Any, ...], *, has_start: bool
) -> tuple[list[Any], list[Any]]:
    """Return the layers of :mod:`.cluster_roles` before the model's, and those after them."""
    types, is_timed = cluster_types(classes), timing_of(classes) is not None
    first: list[Any] = []
    last: list[Any] = []
    for cls in reversed(classes):  # a protocol lists the fields of its last base first
        own, (senders, messages) = node_types(cls), accepted_by(cls, classes)
        (role,) = instantiate(
            cluster_roles,
            renaming={"own_nodes": node_fields(classes)[own.id]},
            Id=types.id,
            Message=types.message,
            Timer=types.timer,
            Request=types.request,
            Own=own.id,
            NodeState=cls,
            new_node=cls,
            own_senders=role_classes(cls, senders, types.id),
            own_messages=role_classes(cls, messages, types.message),
            own_timers=role_classes(cls, own.timer, types.timer),
            own_requests=role_classes(cls, own.request, types.request),
        )
        handlers = (role.OnStart, role.OnMessage, role.OnTimeout, role.OnRequest)
        first += [x for x, name in zip(handlers, HANDLERS, strict=True) if overrides(cls, name)]
        first += [role.RoleClocks] * (is_timed and has_clock(cls))
        last.append(role.Role)
    ends = sys.modules[last[-1].__module__]
    return [*first, ends.NoHandler, *[ends.SetOfStarted] * has_start], [*last, ends.NoFurtherRole]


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
    return at is not None and at.file in MODEL_FILES


def _is_enumerated(annotation: Any) -> bool:
    return isinstance(annotation, type) and issubclass(annotation, Sort | Enum)


def check_requests(cluster: Any) -> None:
    """Require a cluster to list its requests, unless their type does. **Errors** BP150."""
    types = cluster_types(cluster.node_classes)
    kind = types.request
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
            advice=f"add `def requests(self, node: {show_type(types.requester)}) "
            f"-> frozenset[{show_type(kind)}]`, or use a sort for the data in a request",
        )
