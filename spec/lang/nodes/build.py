"""Build the protocol that a description stands for, from instances of the :mod:`.layers`."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from copy import copy
from functools import cache
from inspect import getattr_static
from typing import Any

from ..cluster import Cluster, cluster_of
from ..instantiation import instantiate
from ..node import HANDLERS, Node, node_types, operation_types, overrides
from ..protocol import Protocol
from ..stored_types import alternatives
from ..values import Const
from .description import ClusterDescription, built_from, register_cluster, register_layers
from .layers import faults, role_channels, role_queues, rollbacks
from .layers import model as cluster_model
from .layers import roles as cluster_roles
from .layers import time as cluster_time
from .roles import NodesOfRoles, accepted_by, is_enumerated, node_fields, role_classes

__all__ = ["build_cluster"]


@cache
def build_cluster(description: ClusterDescription) -> type[Any]:
    """Return the cluster model of a description, which has nothing of a user's subclass."""
    if description.max_restarts is None and not description.has_network:
        layers, parents, members = _plan_plain_cluster(description)
    else:
        layers, parents = _make_layers_of_faults(description), [cluster_of(*description.roles)]
        members = {"__module__": parents[0].__module__, "__doc__": parents[0].__doc__}
    register_layers(*(x for layer in layers for x in layer.__mro__ if x not in Protocol.__mro__))
    name = f"Cluster[{', '.join(x.__name__ for x in description.roles)}]"
    cluster = type(name, (*layers, *parents, Cluster), members | {"__qualname__": "Nodes"})
    register_cluster(cluster, description)
    return cluster


def _make_layers_of_faults(description: ClusterDescription) -> list[Any]:
    types, limit = description.types, description.max_restarts or 0
    (made,) = instantiate(faults, Id=types.id, Message=types.message, crash_limit=limit)
    layers: list[Any] = []
    if description.has_network and description.has_roles:
        receiving = (x for x in description.roles if overrides(x, "on_message"))
        each = [instantiate(role_channels, **_bind_role(x, description))[0] for x in receiving]
        layers += [*(x.Recipient for x in each), each[0].NoFurtherRecipient]
    if description.is_fifo and description.has_roles:
        layers += _make_routes(description)
    elif description.has_network:
        layers.append(made.Channels)
        register_layers(made.Envelope)
    if limit:
        layers.append(made.CrashLimit)
    return layers


def _make_routes(description: ClusterDescription) -> Iterator[Any]:
    """Yield a layer of queues for each role and each sort from which it receives."""
    types, classes = description.types, description.roles
    names = {sort: x.removesuffix("_nodes") for sort, x in node_fields(classes).items()}
    for cls in (x for x in classes if overrides(x, "on_message")):
        dest = node_types(cls).id
        for source in alternatives(accepted_by(cls, classes)[0]):
            (made,) = instantiate(
                role_queues,
                renaming={"own_network": f"network_{names[source]}_to_{names[dest]}"},
                Id=types.id,
                Message=types.message,
                Source=source,
                Dest=dest,
            )
            made.Envelope.__name__ = f"From{source.__name__}To{dest.__name__}"
            register_layers(made.Envelope)
            yield made.Route


def _bind_role(cls: Any, description: ClusterDescription) -> dict[str, Any]:
    """Return the parameters of a template that say which messages a role receives."""
    types, (senders, messages) = description.types, accepted_by(cls, description.roles)
    return {
        "Id": types.id,
        "Message": types.message,
        "Own": node_types(cls).id,
        "own_senders": role_classes(cls, senders, types.id),
        "own_messages": role_classes(cls, messages, types.message),
    }


def _plan_plain_cluster(
    description: ClusterDescription,
) -> tuple[list[Any], list[Any], dict[str, Any]]:
    """Return the layers, the clusters of the nodes' bases, and the members. Extending those
    clusters gives a variant the fields and actions of its base, in the same order."""
    classes, types = description.roles, description.types
    model, time = _instantiate_model(description)
    parents = [
        cluster_of(*classes[:i], base, *classes[i + 1 :])
        for i, cls in enumerate(classes)
        for base in cls.__bases__
        if Node in base.__mro__[1:]
    ]
    layers = {
        model.DrawsOnMessage: "on_message" in description.draws,
        model.DrawsOnTimeout: "on_timeout" in description.draws,
        model.DrawsOnRequest: "on_request" in description.draws,
        model.DrawsOnStart: "on_start" in description.draws,
        model.Choices: any(map(_has_choices, parents)),
        **_choose_layers_of_time(time, description),
        model.Startup: description.has_start,
        model.Operations: description.has_history,
        model.Outputs: types.output is not None,
        model.ElementRequests: is_enumerated(types.request),
        model.BoolRequests: types.request is bool,
        model.Requests: types.request is not None,
        model.Timers: types.timer is not None,
    }
    first, last = _make_layers_of_roles(description) if description.has_roles else ([], [])
    members = {"__module__": model.__name__, "node_classes": classes}
    members |= {"node_class": classes[0], "__doc__": model.Nodes.__doc__}
    members |= {name: x for cls in classes for name, x in _copy_constants(cls).items()}
    if description.has_roles:
        members["nodes"] = NodesOfRoles()
    if "on_message" not in description.handlers:
        members["receive"] = None
    needed = (layer for layer, is_needed in layers.items() if is_needed)
    if (cls := description.faulty_role) is not None:
        (made,) = instantiate(
            rollbacks,
            renaming={"own_nodes": node_fields(classes)[node_types(cls).id]},
            Id=types.id,
            Own=node_types(cls).id,
            NodeState=cls,
            new_node=cls,
            faulty_limit=description.max_faulty_nodes,
        )
        first.insert(0, made.Rollbacks)
    return [*first, *needed, *last, model.Nodes], parents, members


def _has_choices(cluster: type[Any]) -> bool:
    return any(x.draws for x in map(built_from, cluster.__mro__) if x)


def _instantiate_model(description: ClusterDescription) -> tuple[Any, Any]:
    """Return the instances of :mod:`.layers.model` and, if it is needed, :mod:`.layers.time`."""
    classes, types, timing = description.roles, description.types, description.timing
    caller = types.caller or classes[0]
    sequential, result = operation_types(caller) or (None, None)
    calls = node_types(caller)
    limits: dict[str, Any] = {}
    templates = [cluster_model]
    if timing is not None:
        templates.append(cluster_time)
        limits = {"drift_percent": timing.drift_percent, "pause_ms": timing.pause_ms or 0}
    model, *time = instantiate(
        *templates,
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
        outcome_count=description.outcome_count,
        **limits,
    )
    return model, next(iter(time), None)


def _choose_layers_of_time(time: Any, description: ClusterDescription) -> dict[Any, bool]:
    if description.timing is None:
        return {}
    return {
        time.Deadlines: description.has_deadlines,
        time.Delays: description.types.timer is not None,
        time.Clocks: bool(description.clocks) and not description.has_roles,
        time.Horizon: bool(description.clocks),
        time.Time: True,
    }


def _make_layers_of_roles(description: ClusterDescription) -> tuple[list[Any], list[Any]]:
    """Return the layers of :mod:`.layers.roles` before the model's, and those after them."""
    classes, types = description.roles, description.types
    first: list[Any] = []
    last: list[Any] = []
    for cls in reversed(classes):  # a protocol lists the fields of its last base first
        own = node_types(cls)
        (role,) = instantiate(
            cluster_roles,
            renaming={"own_nodes": node_fields(classes)[own.id]},
            **_bind_role(cls, description),
            Timer=types.timer,
            Request=types.request,
            NodeState=cls,
            new_node=cls,
            own_timers=role_classes(cls, own.timer, types.timer),
            own_requests=role_classes(cls, own.request, types.request),
        )
        handlers = (role.OnStart, role.OnMessage, role.OnTimeout, role.OnRequest)
        first += [x for x, name in zip(handlers, HANDLERS, strict=True) if overrides(cls, name)]
        if cls in description.clocks:
            first.append(role.RoleClocks)
        last.append(role.Role)
    ends = sys.modules[last[-1].__module__]
    first.append(ends.NoHandler)
    if description.has_start:
        first.append(ends.SetOfStarted)
    return first, [*last, ends.NoFurtherRole]


def _copy_constants(node_class: type[Any]) -> dict[str, Const[Any]]:
    """Return the constants of a node class, for its cluster: models bind those of a protocol."""
    found = {name: getattr_static(node_class, name) for name in dir(node_class)}
    return {name: copy(x) for name, x in found.items() if isinstance(x, Const)}
