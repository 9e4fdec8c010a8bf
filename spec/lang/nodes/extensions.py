"""How a variant widens the types of its base.

A record may extend a record, as ``class ConfigEntry(Entry)`` does. In a cluster whose code names
both, the type ``Entry`` means ``Entry | ConfigEntry``. Other clusters do not see the subclass.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from functools import cache
from types import FunctionType
from typing import Any

from ..callees import reachable_records
from ..reflection_cache import cached_during_run
from ..source import valid_hints_and_errors
from .description import built_from, is_layer, is_model_method, roles_of

__all__ = [
    "NO_EXTENSIONS",
    "Extensions",
    "extensions_of",
    "find_extensions",
    "signature_of",
    "with_extensions",
]

Extensions = Mapping[Any, tuple[Any, ...]]
"""For each record that has any, its direct and indirect subclasses."""
NO_EXTENSIONS: Extensions = {}


def find_extensions(classes: Iterable[type[Any]]) -> Extensions:
    """Return the extensions among the immutable records that the code of some classes names."""
    found: dict[Any, tuple[Any, ...]] = {}
    for cls in dict.fromkeys(x for c in classes for x in reachable_records(c) if _is_frozen(x)):
        for base in filter(_is_frozen, cls.__mro__[1:]):
            found[base] = (*found.get(base, ()), cls)
    return found


def with_extensions(kinds: Iterable[Any], extensions: Extensions) -> list[Any]:
    """Return some types, followed by the subclasses of those that are extended records."""
    named = list(kinds)
    return [*dict.fromkeys([*named, *(y for x in named for y in extensions.get(x, ()))])]


def _is_frozen(cls: type[Any]) -> bool:
    return getattr(vars(cls).get("__dataclass_params__"), "frozen", False)


@cached_during_run
def extensions_of(protocol: type[Any]) -> Extensions:
    """Return the extensions in the node code of a cluster. Other protocols have none."""
    return find_extensions(roles_of(protocol))


def signature_of(protocol: Any, method: Callable[..., Any]) -> Callable[..., Any]:
    """Return the function whose annotations give the types of a method's parameters.

    That is the method itself, unless it overrides one of the cluster model with the same types. An
    override of ``receive`` for all messages of a base then takes all messages of a variant.
    """
    return _widened_overrides(protocol).get(method, method)


@cache
def _widened_overrides(protocol: type[Any]) -> dict[Callable[..., Any], Callable[..., Any]]:
    found: dict[Callable[..., Any], Callable[..., Any]] = {}
    model = next(filter(built_from, protocol.__mro__), None)
    for cls in protocol.__mro__:
        if model is None or is_layer(cls) or roles_of(cls) in ((), roles_of(model)):
            continue
        own_model = next(filter(built_from, cls.__mro__))
        for name, method in vars(cls).items():
            if not isinstance(method, FunctionType):
                continue
            old, new = getattr(own_model, name, method), getattr(model, name, method)
            if is_model_method(old) and is_model_method(new):
                written, before, now = (valid_hints_and_errors(x)[0] for x in (method, old, new))
                if written == before and written.keys() == now.keys():
                    found[method] = new
    return found
