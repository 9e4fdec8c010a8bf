"""Apply the options ``--restarts`` and ``--network`` to a cluster of node code."""

from __future__ import annotations

from functools import cache
from typing import Any

from ..callees import names_in, reachable_functions
from ..errors import UsageError
from ..protocol import field_names
from ..restriction import restrict
from .build import build_cluster
from .description import built_from, description_of, is_model_method
from .roles import describe_roles

__all__ = ["with_faults"]


@cache
def with_faults(
    cluster: type[Any], *, restarts: int | None, has_network: bool, is_fifo: bool = False
) -> type[Any]:
    """Return the user's class over a model that restarts at most that often, or sends its messages
    through the instance's network. **Errors** UsageError if that has no meaning for the cluster."""
    name, written = cluster.__name__, description_of(cluster)
    if has_network:
        _require_plain_messages(cluster)
    if restarts and "restart" in written.removed:
        raise UsageError(f"{name} has `restart = None`; remove that, or leave out --restarts")
    changed = describe_roles(written.roles)._replace(
        max_restarts=written.max_restarts if restarts is None else restarts,
        has_network=has_network or written.has_network,
        is_fifo=is_fifo,
    )
    model = build_cluster(changed)
    if next(filter(built_from, cluster.__mro__)) is model:
        return cluster
    for field in set(written.own_fields) & set(field_names(model)):
        raise UsageError(f"--restarts or --network adds a field `{field}`; rename that of {name}")
    members: dict[str, Any] = {"restart": None} if restarts == 0 else {}
    members |= {"__module__": cluster.__module__, "__qualname__": cluster.__qualname__}
    bases = (model,) if built_from(cluster) else (cluster, model)
    made = type(name, bases, members | {"__doc__": cluster.__doc__})
    if restarts:
        times = "1 time" if restarts == 1 else f"{restarts} times"
        restrict(made, conditions=[f"nodes restart at most {times}"])
    return made


def _require_plain_messages(cluster: type[Any]) -> None:
    name, written = cluster.__name__, description_of(cluster)
    if "receive" not in written.actions:
        raise UsageError(f"{name} receives no messages; leave out --network")
    own = [x for x in reachable_functions(cluster) if not is_model_method(x)]
    methods = [x for x in own if any(vars(c).get(x.__name__) is x for c in cluster.__mro__)]
    for method in methods:
        called, names = method.__name__, set(names_in(method.__code__))
        if called in ("receive", "_on_message") and "super" not in names:
            raise UsageError(f"{name} receives by an action of its own; leave out --network")
        is_used = getattr(cluster, called) is not None
        if is_used and ("sent" in names or called in ("send", "broadcast", "inbox")):
            raise UsageError(
                f"{name}.{called}() uses the set `sent`, which another network "
                "replaces; leave out --network"
            )
