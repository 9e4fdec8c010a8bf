"""What a start and a restart do to a node, and which values it may send and store.

The tables of a search, their validation and the host all call these functions.
"""

from __future__ import annotations

import dataclasses
import sys
import typing
from collections import deque
from collections.abc import Mapping
from functools import cache
from pathlib import Path
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, Union, get_args, get_origin

from ..stored_types import is_struct
from ..values import Map, Set
from .shapes import Instance, shape_of

__all__ = [
    "construct_node",
    "field_hints",
    "find_mistyped_part",
    "global_objects",
    "is_user_module",
    "nested_hints",
    "stored_copy",
]

STANDARD_LIBRARY = str(Path(typing.__file__).parent)
SETS, MAPPINGS = (set, frozenset, Set), (dict, Map)
SUBSTITUTES: dict[Any, Any] = {
    float: (int, float),
    **dict.fromkeys(SETS, SETS),
    **dict.fromkeys(MAPPINGS, MAPPINGS),
}
"""The classes whose objects a declared class takes."""


def construct_node(node: Any, me: Any, stored: Mapping[str, Any]) -> Any:
    """Initialise an empty node from its stored fields, of which a first start has none."""
    declared = {x.name: x for x in dataclasses.fields(node)}
    node.__init__(me, **{name: x for name, x in stored.items() if declared[name].init})
    vars(node).update({name: x for name, x in stored.items() if not declared[name].init})
    vars(node).update({name: getattr(node, name) for name in declared})
    return node


def stored_copy(value: Any, kind: Any) -> Any:
    """Return what a disk or a network makes of a copy of a value. Those keep a tree, so the
    containers and records that a type spells out share nothing afterwards."""
    if not _is_data(kind):
        return value

    def unshare(x: Any, around: frozenset[int]) -> Any:
        shape = shape_of(type(x))
        if (
            shape is None
            or id(x) in around
            or not (type(x) is tuple or isinstance(shape, Instance))
        ):
            return x
        layout, parts = shape.split(x)
        return shape.make(layout, [unshare(y, around | {id(x)}) for y in parts])

    return unshare(value, frozenset())


@cache
def _is_data(kind: Any) -> bool:
    """Whether a type spells out all its mutable parts, and has some."""
    kinds = nested_hints(kind)
    classes = [x for x in kinds if get_origin(x) is None and not field_hints(x)]
    if any(x is Any or (isinstance(x, type) and _is_mutable(x)) for x in classes):
        return False
    return any(_is_mutable(get_origin(x) or x) for x in kinds)


def _is_mutable(cls: Any) -> bool:
    return (
        shape := shape_of(cls) if isinstance(cls, type) else None
    ) is not None and shape.has_identity


def nested_hints(*kinds: Any) -> list[Any]:
    """Return some types with their arguments and the types of their fields, recursively."""
    found = list(kinds)
    for kind in found:  # the list grows during iteration
        inner = () if get_origin(kind) is Literal else get_args(kind)
        found += [x for x in (*inner, *field_hints(kind).values()) if x not in found]
    return found


def field_hints(cls: Any) -> Mapping[str, Any]:
    """Return the types of a record's fields, and none for any other type."""
    return _field_hints(cls) if isinstance(cls, type) else {}


@cache
def _field_hints(cls: Any) -> Mapping[str, Any]:
    names = cls.__struct_fields__ if is_struct(cls) else getattr(cls, "_fields", ())
    if dataclasses.is_dataclass(cls):
        names = [x.name for x in dataclasses.fields(cls)]
    try:
        hints = typing.get_type_hints(cls) if names else {}
    except (NameError, TypeError, AttributeError):  # a name that only type checkers import
        hints = {}
    return {name: hints.get(name, Any) for name in names}


def find_mistyped_part(value: Any, kind: Any) -> tuple[Any, Any] | None:
    """Return a part of a value that lacks its declared type, and that type; or None.

    >>> find_mistyped_part([1, "2"], list[int] | None)
    ('2', <class 'int'>)
    """
    cls, arguments = get_origin(kind) or kind or NoneType, get_args(kind)
    if cls is Annotated or isinstance(kind, typing.NewType):
        return find_mistyped_part(value, arguments[0] if arguments else kind.__supertype__)
    if cls is Union or cls is UnionType:
        found = [find_mistyped_part(value, x) for x in arguments]
        inner = (x for x in found if x is not None and x[0] is not value)
        return None if None in found else next(inner, (value, kind))
    if cls is Literal:
        return None if value in arguments else (value, kind)
    try:
        is_instance = isinstance(value, SUBSTITUTES.get(cls, cls))
    except TypeError:  # Any, a type variable or a structural type
        return None
    parts = _typed_parts(value, cls, arguments) if is_instance else None
    if parts is None:
        return value, kind
    return next(filter(None, (find_mistyped_part(*x) for x in parts)), None)


def _typed_parts(value: Any, cls: Any, arguments: tuple[Any, ...]) -> list[tuple[Any, Any]] | None:
    if cls is tuple and arguments and arguments[-1] is not ...:
        return [*zip(value, arguments, strict=True)] if len(value) == len(arguments) else None
    if isinstance(value, MAPPINGS) and arguments:
        return [x for entry in value.items() for x in zip(entry, arguments, strict=False)]
    if isinstance(value, (*SETS, list, tuple, deque)) and arguments and not field_hints(cls):
        return [(x, arguments[0]) for x in value]
    return [(getattr(value, name, None), x) for name, x in field_hints(cls).items()]


def global_objects() -> frozenset[int]:
    """Return the ``id`` of each object that a user's module, or a class in one, has a name for."""
    modules = [x for k, x in [*sys.modules.items()] if is_user_module(k)]
    named = [x for module in modules for x in getattr(module, "__dict__", {}).values()]
    named += [y for x in named if issubclass(type(x), type) for y in vars(x).values()]
    return frozenset(map(id, named))


@cache
def is_user_module(name: str) -> bool:
    """Return whether a module is outside the checker, the language and the standard library."""
    package = name.partition(".")[0]
    if package in sys.stdlib_module_names:
        file = getattr(sys.modules.get(package), "__file__", None)
        return file is not None and not file.startswith((sys.base_prefix, STANDARD_LIBRARY))
    is_ours = f"{name}.".startswith(("ballotproof.spec.lang.", "ballotproof.model_check."))
    return not (is_ours or name == "ballotproof" or package in ("msgspec", "numpy"))
