"""Tell whether values are a tree of exactly their declared classes, which copying leaves alike."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator
from enum import Flag, auto
from functools import cache
from typing import Any, Literal, Union, cast

from ....model_check.observed.logs.typed_json import MAPPINGS, field_types, split_type
from ....spec.lang.nodes.shapes import Leaf, shape_of
from .patches import alternative_of
from .schema import reachable_types
from .tracked import TRACKED

__all__ = ["Departure", "find_departures", "has_declared_class", "is_constant_type", "typed_parts"]


class Departure(Flag):
    NONE = 0
    SHARING = auto()
    """An object is in two places, or has moved to another."""
    CLASS = auto()
    """A mutable object is not what its type declares, or its type does not say what it holds."""


@cache
def is_constant_type(kind: Any) -> bool:
    """Whether a type declares that no part of its values can change."""
    try:
        kinds = reachable_types([kind])
    except NameError:  # of an annotation
        return False
    for part in kinds:
        cls, arguments = split_type(part)
        if cls in (Union, Literal) or (cls in (tuple, frozenset) and arguments):
            continue
        shape = shape_of(cls) if isinstance(cls, type) and cls is not Any else None
        is_record = shape is not None and not shape.has_identity and field_types(part) is not None
        if not (is_record or isinstance(shape, Leaf)):
            return False
    return True


def has_declared_class(value: Any, kind: Any) -> bool:
    cls, arguments = split_type(kind)
    if (fields := field_types(kind)) is not None:
        return (
            isinstance(value, cls)
            and getattr(value, "__dict__", fields).keys()
            <= (field_types(cast("Any", type(value))) or {}).keys()
        )
    is_container = bool(arguments) and (cls in TRACKED or cls is tuple)
    is_exact = type(value) in (cls, TRACKED.get(cls)) and getattr(value, "maxlen", None) is None
    return is_container and is_exact


def typed_parts(value: Any, kind: Any) -> Iterator[tuple[Any, Any]]:
    """Yield the parts of a value of its declared class that may be mutable, with their types."""
    cls, arguments = split_type(kind)
    if (fields := field_types(kind)) is not None:
        yield from ((getattr(value, name), x) for name, x in fields.items())
    elif cls is tuple and arguments[-1] is not ...:
        yield from zip(value, arguments, strict=False)
    else:
        groups = (value.keys(), value.values()) if cls in MAPPINGS else (value,)
        for items, its in zip(groups, arguments, strict=False):
            if not is_constant_type(its):
                yield from ((x, its) for x in items)


def find_departures(typed: Iterable[tuple[Any, Any]], placed: Container[int]) -> Departure:
    """Examine values with their types. ``placed`` has the ``id`` of each object of the tree."""
    found, seen, queue = Departure.NONE, set[int](), list(typed)
    for value, declared in queue:  # the list grows during iteration
        if isinstance(shape := shape_of(type(value)), Leaf):
            continue
        kind, is_mutable = alternative_of(value, declared), shape is None or shape.has_identity
        if not is_mutable and (
            is_constant_type(kind) or is_constant_type(cast("Any", type(value)))
        ):
            continue
        if not has_declared_class(value, kind) or (
            field_types(kind) and type(value) is not split_type(kind)[0]
        ):
            found |= Departure.CLASS
        elif is_mutable and (id(value) in placed or id(value) in seen):
            found |= Departure.SHARING
        else:
            seen.add(id(value))
            queue += typed_parts(value, kind)
    return found
