"""The description of a cluster: the one record from which every tool learns its structure.

:mod:`.build` makes a protocol from a description, and :func:`description_of` returns it, with what
the user's subclass adds. An option such as ``--restarts`` makes a changed description.

**Source** Stateright's ``ActorModel``.
"""

from __future__ import annotations

from pathlib import Path
from types import FunctionType
from typing import TYPE_CHECKING, Any, NamedTuple

if TYPE_CHECKING:
    from ..errors import Span
    from .roles import ClusterTypes, Timing

__all__ = [
    "LOG_METHODS",
    "ClusterDescription",
    "built_from",
    "description_of",
    "is_cluster",
    "is_in_cluster_model",
    "is_layer",
    "is_model_method",
    "is_node_class",
    "register_cluster",
    "register_layers",
    "roles_of",
]

LOG_METHODS = frozenset({
    "term_of", "log_of", "is_leader", "commit_of", "stamp_of", "term_of_entry", "is_recovering",
    "vote_of", "has_voted", "owner_of", "is_election_quorum", "is_commit_quorum", "has_promised",
    "votes_of",
})  # fmt: skip
"""The methods by which a cluster tells ``prove`` what the fields of its replicated log mean."""


class ClusterDescription(NamedTuple):
    """What a cluster of node code consists of."""

    # What the node classes declare.
    roles: tuple[Any, ...]  # the node classes that run
    types: ClusterTypes  # with `caller` if the cluster keeps a history of calls
    timing: Timing | None  # None if the model ignores time
    clocks: tuple[Any, ...]  # the roles that read `now`
    handlers: frozenset[str]  # those that some role defines
    draws: frozenset[str]  # the handlers that may call `random`
    outcome_count: int  # the most random outcomes of a handler
    faulty_role: Any = None  # the class with `max_faulty_nodes`, of which so many may roll back:
    max_faulty_nodes: int = 0

    # What options change.
    max_restarts: int | None = None  # of all nodes together; None for any number
    has_network: bool = False  # whether the model's network replaces the set `sent`
    is_fifo: bool = False  # whether that network has queues

    # What the user's subclass of `Cluster[...]` changes.
    own_fields: tuple[str, ...] = ()
    own_actions: tuple[str, ...] = ()
    overrides: tuple[str, ...] = ()  # the model's methods that it replaces, such as `requests`
    removed: tuple[str, ...] = ()  # the model's actions that it sets to None
    actions: tuple[str, ...] = ()  # the model's actions that remain

    @property
    def has_roles(self) -> bool:
        """Whether there are several node classes."""
        return len(self.roles) > 1

    @property
    def has_start(self) -> bool:
        """Whether a node's first start is a step."""
        return self.timing is not None or "on_start" in self.handlers

    @property
    def has_history(self) -> bool:
        """Whether the cluster records calls and replies, for ``linearizable``."""
        return self.types.caller is not None

    @property
    def has_deadlines(self) -> bool:
        """Whether timers must expire in time. A node that crashes then stays down for a while."""
        is_prompt = self.timing is not None and self.timing.pause_ms is not None
        return is_prompt and self.types.timer is not None


_BUILT: dict[type[Any], ClusterDescription] = {}
_LAYERS: set[type[Any]] = set()
_METHODS: set[FunctionType] = set()
_TEMPLATES = str(Path(__file__).with_name("layers"))


def register_layers(*layers: type[Any]) -> None:
    """Record that these classes are parts of the cluster model, and not of a user's code."""
    _LAYERS.update(layers)
    _METHODS.update(x for c in layers for x in vars(c).values() if isinstance(x, FunctionType))


def register_cluster(cluster: type[Any], description: ClusterDescription) -> None:
    """Record the description from which a class was built."""
    _BUILT[cluster] = description
    _LAYERS.add(cluster)


def built_from(cls: type[Any]) -> ClusterDescription | None:
    """Return the description of a class ``Cluster[...]`` itself, and None for any other class."""
    return _BUILT.get(cls)


def roles_of(protocol: object) -> tuple[Any, ...]:
    """Return the node classes of a cluster, and none for anything else."""
    classes = protocol.__mro__ if isinstance(protocol, type) else ()
    return next((_BUILT[x].roles for x in classes if x in _BUILT), ())


def is_cluster(protocol: object) -> bool:
    """Return whether this is a cluster of node code."""
    return bool(roles_of(protocol))


def description_of(protocol: type[Any]) -> ClusterDescription:
    """Describe a protocol that :func:`is_cluster`. Each call inspects the class anew."""
    from ..protocol import field_names, methods_of  # noqa: PLC0415  # it imports this module

    built = next(x for x in protocol.__mro__ if x in _BUILT)
    fields, actions = field_names(built), methods_of(built, "action")
    given, used = _members_of(built), _members_of(protocol)
    changed = [k for k, x in given.items() if is_model_method(x) and used[k] is not x]
    removed = [x for x in changed if x in actions and used[x] is None]
    return _BUILT[built]._replace(
        own_fields=tuple(x for x in field_names(protocol) if x not in fields),
        own_actions=tuple(x for x in methods_of(protocol, "action") if x not in actions),
        overrides=tuple(sorted(x for x in changed if x not in removed)),
        removed=tuple(removed),
        actions=tuple(x for x in actions if x not in removed),
    )


def _members_of(cls: type[Any]) -> dict[str, Any]:
    return {name: x for c in reversed(cls.__mro__) for name, x in vars(c).items()}


def is_node_class(cls: object) -> bool:
    """Return whether this is ``Node`` or a subclass."""
    return isinstance(cls, type) and hasattr(cls, "__node__")


def is_layer(cls: type[Any]) -> bool:
    """Return whether a class is a part of the cluster model."""
    return cls in _LAYERS


def is_model_method(method: object) -> bool:
    """Return whether a layer of the cluster model defines this method."""
    return isinstance(method, FunctionType) and method in _METHODS


def is_in_cluster_model(at: Span | None) -> bool:
    """Return whether a place of the IR, or of an error, is in the text of the cluster model."""
    return at is not None and at.file.startswith(_TEMPLATES)
