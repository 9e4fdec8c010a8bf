"""Read what the node classes of one cluster declare together: their types, and their timing."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from enum import Enum
from functools import cache
from typing import Any, NamedTuple, get_origin

from ..callees import is_user_function, names_in, reachable_functions
from ..diagnostics import Diagnostic
from ..errors import SpecError
from ..node import EFFECTS, HANDLERS, durable_fields, node_types, operation_types, overrides
from ..source import class_span, member_span, show_type, written_hints_of
from ..stored_types import alternatives, union_of
from ..values import Map, Sort
from .description import ClusterDescription, is_layer, is_model_method, roles_of
from .extensions import find_extensions, with_extensions
from .random_outcomes import count_outcomes, draws_of, refuse_random_delays

__all__ = [
    "prepares_nodes",
    "ClusterTypes",
    "NodesOfRoles",
    "Timing",
    "accepted_by",
    "alternatives",
    "cluster_types",
    "describe_roles",
    "has_clock",
    "has_plain_number",
    "is_enumerated",
    "names_used_by",
    "node_fields",
    "role_classes",
    "roles_with_unrecorded_outputs",
    "split_nodes",
    "takes",
    "timing_of",
    "union_of",
]

Classes = tuple[Any, ...]
_types_of = cache(node_types)


def _error(cls: type[Any], problem: str, advice: str, member: str = "") -> SpecError:
    at = member_span(cls, member) or class_span(cls)
    return Diagnostic.NODE_CLASS.error(at, cls=cls.__name__, problem=problem, advice=advice)


@cache
def describe_roles(classes: Classes, *, counts_draws: bool = True) -> ClusterDescription:
    """Describe ``Cluster[classes]``. A host needs no count of the draws, and so has no limit on
    them. **Errors** BP150."""
    types, timing = cluster_types(classes), timing_of(classes)
    drawing = classes if counts_draws else ()
    if timing is not None:
        for cls in drawing:
            refuse_random_delays(cls)
    declaring = [x for x in classes if has_plain_number(x, "max_faulty_nodes")]
    limits = {x: n for x in declaring if (n := _read_limit([x], "max_faulty_nodes")) is not None}
    for cls in [*limits][1:]:
        advice = "declare it in one role only"
        raise _error(cls, "has max_faulty_nodes, as another role has", advice, "max_faulty_nodes")
    for cls in (x for x in limits if x in drawing and draws_of(x, "on_start")):
        problem = "has max_faulty_nodes, and calls `random` in on_start()"
        raise _error(cls, problem, "set a timer there, and draw in on_timeout()", "on_start")
    return ClusterDescription(
        faulty_role=next(iter(limits), None),
        max_faulty_nodes=sum(limits.values()),
        roles=classes,
        types=types,
        timing=timing,
        clocks=tuple(x for x in classes if timing is not None and has_clock(x)),
        handlers=frozenset(x for x in HANDLERS for cls in classes if overrides(cls, x)),
        draws=frozenset(x for x in HANDLERS for cls in drawing if draws_of(cls, x)),
        outcome_count=max(map(count_outcomes, drawing), default=1),
    )


def is_enumerated(annotation: Any) -> bool:
    """Return whether a type is a sort or an enumeration."""
    return isinstance(annotation, type) and issubclass(annotation, Sort | Enum)


# ------------------------------------------------------------------------------------- types
class ClusterTypes(NamedTuple):
    """The unions of the roles' :class:`~.node.NodeTypes`, and the sorts of the nodes that take
    requests and that declare outputs. ``caller`` is the class with ``linearizable_as``."""

    id: Any
    message: Any
    timer: Any
    request: Any
    output: Any
    requester: Any
    outputter: Any
    caller: Any


@cache
def cluster_types(classes: Classes) -> ClusterTypes:
    """**Errors** BP150 if the classes cannot be roles of one cluster."""
    each = [*map(node_types, classes)]
    callers = [x for x in classes if operation_types(x)]
    for cls in callers[1:]:
        problem = f"is linearizable, and so is {callers[0].__name__}"
        raise _error(cls, problem, "let one role take all calls", "linearizable_as")
    for i, (cls, types) in enumerate(zip(classes, each, strict=True)):
        for other in (c for c, x in zip(classes, each[:i], strict=False) if _clash(x.id, types.id)):
            advice = "give each role its own sort, with its own name and prefix"
            raise _error(cls, f"names its nodes as {other.__name__} does", advice)
    for cls, base in ((x, y) for x in classes for y in classes if y in x.__mro__[1:]):
        advice = "move the code that they share to functions, or to a mixin that is no Node"
        raise _error(cls, f"extends {base.__name__}, which is another role", advice)
    messages = [x.message for x in each]
    if classes[1:]:
        messages += [accepted_by(x, classes)[1] for x in classes]
    extensions = find_extensions(classes)

    def widen(kinds: Iterable[Any]) -> Any:
        named = (x for kind in kinds for x in alternatives(kind))
        return union_of(with_extensions(named, extensions))

    return ClusterTypes(
        union_of(x.id for x in each),
        widen(messages),
        widen(x.timer for x in each),
        widen(x.request for x in each),
        widen(x.output for x in each),
        union_of(x.id for x in each if x.request is not None),
        union_of(x.id for x in each if x.output is not None),
        next(iter(callers), None),
    )


def roles_with_unrecorded_outputs(cluster: type[Any]) -> list[Any]:
    """Return the roles whose outputs are missing from the ``outputs`` that a cluster reads."""
    classes = roles_of(cluster)
    if not classes[1:] or cluster_types(classes).output is None:
        return []
    written = (x for x in reachable_functions(cluster) if not is_model_method(x))
    if not any("outputs" in names_in(x.__code__) for x in written):
        return []
    return [
        cls
        for cls in classes
        if _types_of(cls).output is None
        if any("output" in names_in(f.__code__) for f in reachable_functions(cls))
    ]


def _clash(a: type[Sort], b: type[Sort]) -> bool:
    return a.prefix == b.prefix or _field_name(a) == _field_name(b)


@cache
def accepted_by(cls: type[Any], classes: Classes) -> tuple[Any, Any]:
    """Return the types of the senders and messages that a role receives. **Errors** BP150."""
    sorts = [node_types(x).id for x in classes]
    hints = written_hints_of(cls.on_message) if overrides(cls, "on_message") else {}
    sender, message = map(hints.get, cls.on_message.__code__.co_varnames[1:3])
    for x in alternatives(sender) if sender is not None else ():
        if x not in sorts:
            problem = f"receives from {show_type(x)}, which is no role of the cluster"
            raise _error(cls, problem, f"annotate the sender with {show_type(union_of(sorts))}")
    return sender or union_of(sorts), message or node_types(cls).message


@cache
def role_classes(cls: type[Any], own: Any, whole: Any) -> Any:
    """Return the second argument of the ``isinstance`` that tells a role's inputs from the others'.

    **Errors** BP150.
    """
    if own is None or set(alternatives(own)) == set(alternatives(whole)):
        return object
    for x in alternatives(own):
        if get_origin(x) is not None:
            problem = f"takes {show_type(x)}, and another role takes another type"
            raise _error(cls, problem, "give both the same type, or use records")
    return own


def takes(cls: Any, classes: Classes, handler: str, *arguments: Any) -> bool:
    """Return whether the nodes of a role take an input, as :mod:`.layers.roles` defines it."""
    if not classes[1:] or not arguments:
        return True
    own, whole = _types_of(cls), cluster_types(classes)
    senders, messages = accepted_by(cls, classes)
    kinds = {
        "on_message": ((senders, whole.id), (messages, whole.message)),
        "on_timeout": ((own.timer, whole.timer),),
        "on_request": ((own.request, whole.request),),
    }[handler]
    tests = (isinstance(x, role_classes(cls, *y)) for x, y in zip(arguments, kinds, strict=True))
    return overrides(cls, handler) and all(tests)


# ------------------------------------------------------------------------------------ fields
def _field_name(sort: type[Sort]) -> str:
    return re.sub(r"(?<=[a-z0-9])(?=[A-Z])", "_", sort.__name__).lower().lstrip("_") + "_nodes"


@cache
def node_fields(classes: Classes) -> dict[type[Sort], str]:
    """Return the field of a cluster that has the nodes of each sort, in the order of the roles."""
    sorts = [node_types(x).id for x in classes]
    return {x: _field_name(x) if classes[1:] else "nodes" for x in sorts}


def split_nodes(classes: Classes, nodes: dict[Any, Any]) -> dict[str, Map[Any, Any]]:
    """Return the fields of a cluster that has these nodes."""
    return {
        name: Map({me: x for me, x in nodes.items() if type(me) is sort})
        for sort, name in node_fields(classes).items()
    }


class NodesOfRoles:
    """The attribute ``nodes`` of a cluster with several roles: the nodes of all their fields."""

    def __get__(self, cluster: Any, owner: type[Any] | None = None) -> Any:
        if cluster is None:
            return self
        fields = (getattr(cluster, x) for x in node_fields(roles_of(type(cluster))).values())
        return _AllNodes({me: x for nodes in fields for me, x in nodes.items()})


class _AllNodes(Map[Any, Any]):
    def __setitem__(self, key: Any, value: Any) -> None:
        raise TypeError(f"assign to `{_field_name(type(key))}`, since `nodes` only lists the nodes")


# -------------------------------------------------------------------------------------- time
class Timing(NamedTuple):
    """The attributes ``max_drift_percent`` and ``max_pause_ms`` of a cluster's node classes."""

    drift_percent: int
    pause_ms: int | None


@cache
def timing_of(classes: Classes) -> Timing | None:
    """Return None if the cluster ignores time. **Errors** BP150."""
    drift, pause = (_read_limit(classes, x) for x in ("max_drift_percent", "max_pause_ms"))
    if drift is None:
        for cls in (x for x in classes if hasattr(x, "max_pause_ms") and pause is not None):
            raise _error(cls, "ignores time", "add `max_drift_percent = 0`", "max_pause_ms")
        return None
    for cls in filter(has_clock, classes):
        if written_hints_of(cls)["now"] is not int or "now" in durable_fields(cls):
            raise _error(cls, "gives its clock another type", "write `now: int = 0`", "now")
    return Timing(drift, pause)


def has_plain_number(cls: type[Any], name: str) -> bool:
    """Return whether a class has such an attribute. A constant or a method is the user's own."""
    value = next((vars(x)[name] for x in cls.__mro__ if name in vars(x)), None)
    return value is not None and not hasattr(value, "__get__")


def _read_limit(classes: Sequence[type[Any]], name: str) -> int | None:
    found: int | None = None
    for cls in classes:
        value = next((vars(x)[name] for x in cls.__mro__ if name in vars(x)), None)
        is_field = name in cls.__dataclass_fields__
        if is_field or (value is not None and (type(value) is not int or value < 0)):
            advice = f"write a whole number without a type, as in `{name} = 10`"
            raise _error(cls, f"has an invalid {name}", advice, name)
        if None not in (found, value) and found != value:
            raise _error(cls, f"has another {name} than another role", "make them equal", name)
        found = found if value is None else value
    return found


def has_clock(cls: type[Any]) -> bool:
    """Return whether a node class reads its clock, in a cluster that has a :class:`Timing`."""
    return "now" in cls.__dataclass_fields__


def prepares_nodes(cluster: type[Any]) -> bool:
    """Return whether a cluster's own ``init`` uses its nodes or their effects. No host runs it."""
    used = names_used_by(cluster, ["init"])
    return not {"nodes", "sent", "timers", "started", *EFFECTS}.isdisjoint(used)


def names_used_by(cluster: type[Any], methods: Iterable[str]) -> list[str]:
    """Return the names in some of a cluster's own methods, and in those that they call."""
    own, names = [vars(x) for x in cluster.__mro__ if not is_layer(x)], [*methods]
    for name in names:  # the list grows during iteration
        written = filter(is_user_function, (x.get(name) for x in own))
        names += {x for method in written for x in names_in(method.__code__)}.difference(names)
    return names
