"""Apply the options ``--restarts`` and ``--network`` to a cluster of node code."""

from __future__ import annotations

from functools import cache
from typing import Any

from . import cluster_faults, cluster_model
from .callees import names_in, reachable_functions
from .cluster import MODEL_FILES
from .errors import UsageError
from .execute import parameter_names
from .instantiation import instantiate
from .restriction import restrict
from .roles import cluster_types

__all__ = ["with_faults"]


def _is_plain(receive: Any) -> bool:
    return (
        receive.__code__.co_filename == cluster_model.__file__
        and len(parameter_names(receive)) == 3
    )


@cache
def with_faults(cluster: type[Any], *, restarts: int | None, has_network: bool) -> type[Any]:
    """Return a subclass of the same name that restarts at most that often, or sends its messages
    through the network of its model. **Errors** UsageError if the cluster does not allow that."""
    name, types = cluster.__name__, cluster_types(cluster.node_classes)
    if parameter_names(cluster.init):
        raise UsageError(f"{name}.init() has parameters; leave out --restarts and --network")
    if has_network and (cluster.receive is None or not _is_plain(cluster.receive)):
        raise UsageError(
            f"{name} receives no messages, or by an action of its own, or with random choices; "
            "leave out --network"
        )
    if has_network and cluster.node_classes[1:]:
        raise UsageError(f"{name} has several roles; leave out --network")
    if restarts and cluster.restart is None:
        raise UsageError(f"{name} has `restart = None`; remove that, or leave out --restarts")
    (faults,) = instantiate(
        cluster_faults, Id=types.id, Message=types.message, crash_limit=restarts or 0
    )
    bases = [faults.Channels] * has_network + [faults.CrashLimit] * bool(restarts)
    own = (f for f in reachable_functions(cluster) if f.__code__.co_filename not in MODEL_FILES)
    for function in own if has_network else ():
        is_method = getattr(cluster, function.__name__, None) is function
        if is_method and (
            "sent" in names_in(function.__code__)
            or function.__name__ in ("send", "broadcast", "inbox")
        ):
            raise UsageError(
                f"{name}.{function.__name__}() uses the set `sent`, which another network "
                "replaces; leave out --network"
            )
    members: dict[str, Any] = {"restart": None} if restarts == 0 else {}
    members |= {"receive": faults.Channels.receive} if has_network else {}
    members |= {"__module__": cluster.__module__, "__qualname__": cluster.__qualname__}
    made = type(name, (*bases, cluster), members | {"__doc__": cluster.__doc__})
    if restarts:
        restrict(made, conditions=[f"nodes restart at most {restarts} time{'s' * (restarts > 1)}"])
    return made
