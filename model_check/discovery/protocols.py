"""Say which classes of a file are checked: each protocol and variant that is not abstract."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from inspect import getattr_static
from types import ModuleType
from typing import Any

from ...spec.lang.model import AssumptionFails, Model, NoFailure, Violated, is_class
from ...spec.lang.nodes.description import is_layer, is_node_class, roles_of
from ...spec.lang.protocol import Protocol, is_abstract
from ...spec.lang.source import list_in_file_of
from .companions import companions_of

__all__ = [
    "SAFETY",
    "adds_actions",
    "answers_for",
    "has_same_steps",
    "leaves_of",
    "makes_claims",
    "models_of",
    "node_classes_in",
    "only_adds_claims",
    "protocols_in",
]

BOUNDS = ("assumption", "constraint", "terminal")
SAFETY = ("invariant", "step_invariant", "refines")


def protocols_in(module: ModuleType) -> list[type[Protocol]]:
    """Return the protocols that a module defines, and then those that its node classes imply."""
    classes = (x for x in vars(module).values() if is_class(x, Protocol))
    written = [x for x in classes if x.__module__ == module.__name__]
    return [*dict.fromkeys([*written, *_implied_clusters_in(module, written)])]


def node_classes_in(module: ModuleType) -> list[type[Any]]:
    nodes = dict.fromkeys(filter(is_node_class, vars(module).values()))
    return [x for x in nodes if x.__module__ == module.__name__]


def models_of(cls: type[Any]) -> list[Model]:
    """Return the models that the file of a class lists for that very class."""
    return [x for x in list_in_file_of(cls, "MODELS", Model) if x.protocol is cls]


def leaves_of(protocols: Sequence[type[Protocol]]) -> list[type[Protocol]]:
    """Return the protocols that none of the others extends, and that are not abstract."""
    bases = {y for x in protocols for y in x.__mro__[1:]}
    return [x for x in protocols if x not in bases and not is_abstract(x)]


def makes_claims(cls: type[Any], module: ModuleType) -> bool:
    """Whether a protocol or a node class of a module has to be checked. One without a property or
    a contract claims nothing, as long as another class extends or refines it."""
    if is_abstract(cls) or (hasattr(module, "MODELS") and companions_of(cls).only_if_named):
        return False
    if is_node_class(cls):
        return cls in _list_variants(module) or not cls.__subclasses__()
    if _list_kinds_of_properties(cls):
        return not any(map(is_abstract, roles_of(cls)))
    members = (x for p in _list_heirs(Protocol) for x in vars(p).values())
    is_refined = any(getattr(x, "__dict__", {}).get("__abstract__") is cls for x in members)
    return not (cls.__subclasses__() or is_refined)


def has_same_steps(heir: type[Any], base: type[Any]) -> bool:
    """Whether a model of one protocol takes the steps of another: it is that class, or extends it
    without replacing more than its bounds."""
    if not issubclass(heir, base) or roles_of(heir) != roles_of(base):
        return False
    for name, member in _list_added(heir, base):
        old = getattr_static(base, name, member)
        if old is not member and name != "requests" and getattr(old, "__kind__", "") not in BOUNDS:
            return False
    return True


def adds_actions(heir: type[Any], base: type[Any]) -> bool:
    return any(getattr(x, "__kind__", None) == "action" for _, x in _list_added(heir, base))


def answers_for(model: Model, cls: type[Any]) -> bool:
    """Whether a class needs no further model. Of a model with further actions, only a pass of
    safety carries over to the class."""
    heir, expect = model.protocol, model.expect
    if isinstance(expect, AssumptionFails) or not has_same_steps(heir, cls):
        return False
    if adds_actions(heir, cls):
        is_whole = isinstance(expect, NoFailure) and model.properties is None
        return is_whole and _list_kinds_of_properties(cls) <= {*SAFETY}
    failing = expect.property if isinstance(expect, Violated) else ""
    return hasattr(cls, failing) or failing not in dict(_list_added(heir, cls))


def only_adds_claims(heir: type[Any], base: type[Any]) -> bool:
    """Whether a subclass adds no bound and no action, so that both have the same runs."""
    added = dict(_list_added(heir, base))
    kinds = {getattr(x, "__kind__", None) for x in added.values()}
    return kinds.isdisjoint((*BOUNDS, "action")) and "requests" not in added


def _list_added(heir: type[Any], base: type[Any]) -> Iterator[tuple[str, Any]]:
    for cls in (x for x in heir.__mro__ if x not in base.__mro__ and not is_layer(x)):
        for name in (x for x in vars(cls) if not x.startswith(("__", "_abc_"))):
            yield name, getattr_static(heir, name)


def _list_heirs(cls: type[Any]) -> set[type[Any]]:
    return {y for x in type.__subclasses__(cls) for y in (x, *_list_heirs(x))}


def _list_kinds_of_properties(protocol: type[Protocol]) -> set[str]:
    members = (x for cls in protocol.__mro__ for x in vars(cls).values())
    return {getattr(x, "__kind__", "action") for x in members} - {"action", *BOUNDS}


def _list_variants(module: ModuleType) -> list[type[Any]]:
    """Return the node classes that have a contract, or a base with a cluster."""
    from ...spec.lang.contract.binding import find_declaration  # noqa: PLC0415  # only for node code
    from ...spec.lang.nodes.variants import variants_in  # noqa: PLC0415  # likewise

    variants = variants_in(module)
    return [x for x in node_classes_in(module) if x in variants or find_declaration((x,))]


def _implied_clusters_in(
    module: ModuleType, written: Sequence[type[Protocol]]
) -> list[type[Protocol]]:
    """Return the clusters of each variant that a model names, or that no ``written`` one runs."""
    if not node_classes_in(module):
        return []
    from ...spec.lang.nodes.variants import clusters_for, implying_node  # noqa: PLC0415  # only for node code

    listed = vars(module).get("MODELS")
    models = listed if isinstance(listed, list | tuple) else ()
    modelled = [x.protocol for x in models if isinstance(x, Model)]
    named = {*map(implying_node, modelled)}
    run = {role for x in (*written, *modelled) for role in roles_of(x)}
    wanted = (x for x in _list_variants(module) if x in named or not (x in run or is_abstract(x)))
    return [y for x in wanted for y in clusters_for(x)]
