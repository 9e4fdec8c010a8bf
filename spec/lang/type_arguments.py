"""Resolve type aliases and the type parameters of generic records (monomorphisation).

Python erases type arguments: ``Box(1)`` and ``Box(True)`` have one class. The engines find the
types of a value's fields from its class, so a generic record has a single instantiation, the first
that an annotation names. Any other is left as it is, and the front end refuses it.
"""

from __future__ import annotations

from collections.abc import Mapping
from types import UnionType
from typing import Annotated, Any, Literal, TypeVar, Union, get_args, get_origin
from weakref import WeakKeyDictionary

from .nodes.description import is_node_class
from .stored_types import adopt_record_class

__all__ = ["awaits_arguments", "resolve_hints", "resolve_type"]

_arguments: WeakKeyDictionary[type[Any], tuple[Any, ...]] = WeakKeyDictionary()


def resolve_type(
    annotation: Any, bound: Mapping[Any, Any] | None = None, aliases: tuple[Any, ...] = ()
) -> Any:
    """Expand ``type`` aliases, substitute the ``bound`` type variables, and replace ``Box[int]`` by
    ``Box``. ``aliases`` are being expanded: a recursive one stays."""
    if isinstance(annotation, TypeVar):
        return (bound or {}).get(annotation, annotation)
    if type(annotation).__name__ == "TypeAliasType" and annotation not in aliases:
        return resolve_type(annotation.__value__, bound, (*aliases, annotation))
    origin, arguments = get_origin(annotation), get_args(annotation)
    if origin is None or origin is Literal:
        return annotation
    parts = tuple(resolve_type(x, bound, aliases) for x in arguments)
    if adopt_record_class(origin) and not any(isinstance(x, TypeVar) for x in parts):
        return origin if _arguments.setdefault(origin, parts) == parts else annotation
    if parts == arguments:
        return annotation
    generic: Any = Union if origin is UnionType else origin
    return generic[parts if parts[1:] else parts[0]]


def awaits_arguments(annotated: Any) -> bool:
    """Return whether this is a generic record that no annotation has instantiated yet."""
    is_generic = bool(getattr(annotated, "__parameters__", ())) and adopt_record_class(annotated)
    return is_generic and annotated not in _arguments


def resolve_hints(annotated: Any, hints: Mapping[str, Any]) -> dict[str, Any]:
    """Resolve the annotations of a class or function. A node's fields lose their ``Durable``."""
    bound: dict[Any, Any] = {}
    if isinstance(annotated, type) and annotated in _arguments:
        parameters = getattr(annotated, "__parameters__", ())
        bound.update(zip(parameters, _arguments[annotated], strict=False))
    if is_node_class(annotated):
        hints = {k: get_args(x)[0] if get_origin(x) is Annotated else x for k, x in hints.items()}
        for base in (x for cls in annotated.__mro__ for x in vars(cls).get("__orig_bases__", ())):
            parameters = getattr(get_origin(base), "__parameters__", ())
            bound.update(zip(parameters, get_args(base), strict=False))
    return {name: resolve_type(x, bound) for name, x in hints.items()}
