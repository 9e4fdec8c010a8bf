"""Choose the nodes of a class that inherits from several clusters.

In ``class Mine(PaxosCluster, Cluster[Hasty])``, each base brings an instance of the cluster model.
``Mine`` keeps the one that it names, after the classes that were written on top of any of them.
"""

from __future__ import annotations

from abc import ABCMeta
from typing import Any

from ..diagnostics import Diagnostic
from ..source import called_from
from .description import built_from, is_layer, roles_of

__all__ = ["ClusterMeta"]


class ClusterMeta(ABCMeta):
    """The type of clusters. It extends ``ABCMeta`` so that a cluster can have abstract bases."""

    def mro(cls) -> list[type]:
        order = type.mro(cls)
        is_being_built = any(is_layer(x) and not built_from(x) for x in cls.__bases__)
        if is_being_built or not any(map(built_from, order)):
            return order
        end = max(i for i, x in enumerate(order) if is_layer(x)) + 1
        written = [x for x in order[:end] if not is_layer(x)]
        return [*written, *filter(is_layer, _choose_model(cls).__mro__), *order[end:]]


def _choose_model(cls: type[Any]) -> type[Any]:
    """Return the ``Cluster[...]`` that a class names, or else that which its bases agree on.

    **Errors** BP150 if there are two, and neither extends or has replaced the other.
    """
    bases = [x for x in cls.__bases__ if built_from(x)] or [*filter(roles_of, cls.__bases__)]
    models = {x: next(filter(built_from, x.__mro__)) for x in bases}
    latest = {
        model
        for base, model in models.items()
        if all(model is x or _descends_from(base, x) for x in models.values())
    }
    if len(latest) == 1:
        return latest.pop()
    names = dict.fromkeys(x.__name__ for x in models.values())
    raise Diagnostic.NODE_CLASS.error(
        called_from(),
        cls=cls.__name__,
        problem=f"inherits from {' and '.join(names)}, and only one can run",
        advice="write a node class `Both` that extends theirs, and add the base `Cluster[Both]`",
    )


def _descends_from(cls: type[Any], model: type[Any]) -> bool:
    written = (x for x in cls.__mro__ if not is_layer(x))
    return any(model in x.__mro__ for x in (cls, *written))
