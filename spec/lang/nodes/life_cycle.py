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
from .shapes import Leaf, shape_of

__all__ = [
    "construct_node",
    "field_hints",
    "find_mistyped_part",
    "global_objects",
    "is_user_module",
    "is_users",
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


def stored_copy(value: Any, kind: Any, *, is_sent: bool = False) -> Any:
    """Return what a disk or a network makes of a value. Those keep a tree, so if a type spells out
    all its parts, these share nothing afterwards. A set or an int has its declared class, and so
    has a dict that is sent; a host refuses to store any other.

    >>> stored_copy([{True}], list[frozenset[int]])
    [frozenset({1})]
    """
    if not _is_data(kind) or find_mistyped_part(value, kind) is not None:
        return value

    def convert(x: Any, declared: Any) -> Any:
        if type(x) is declared and isinstance(shape_of(declared), Leaf):
            return x
        cls, arguments = get_origin(declared) or declared, get_args(declared)
        if cls is Union or cls is UnionType:
            fitting = (y for y in arguments if find_mistyped_part(x, y) is None)
            return convert(x, type(x) if type(x) in arguments else next(fitting))
        if (shape := shape_of(type(x))) is None or isinstance(shape, Leaf):
            return int(x) if cls is int else x
        if _is_record(cls) and len(getattr(x, "__dict__", ())) > len(field_hints(type(x))):
            return x  # its further attributes may refer to its fields
        typed = _typed_parts(x, cls, arguments) or ()
        parts = [convert(*y) for y in typed]
        if cls in SETS:
            return cls(parts)
        if (
            isinstance(x, MAPPINGS)
            and arguments[1:]
            and (is_sent or cls is Map)
            and cls in MAPPINGS
        ):
            return cls(dict(zip(parts[::2], parts[1::2], strict=True)))
        copies: dict[int, deque[Any]] = {}
        for (old, _), new in zip(typed, parts, strict=True):
            copies.setdefault(id(old), deque()).append(new)
        layout, own = shape.split(x)
        return shape.make(
            layout, [copies[id(y)].popleft() if copies.get(id(y)) else y for y in own]
        )

    return convert(value, kind)


@cache
def _is_data(kind: Any) -> bool:
    """Whether a type spells out all its mutable parts, and no value of it can lie on a cycle."""
    for x in nested_hints(kind):
        if _is_record(x):
            if x in nested_hints(*field_hints(x).values()):
                return False
        elif x is Any or x is frozenset or _is_mutable(x) or (get_origin(x) and not get_args(x)):
            return False
    return True


def _is_record(cls: Any) -> bool:
    return dataclasses.is_dataclass(cls) or bool(field_hints(cls))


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


def is_users(definition: object) -> bool:
    """Return whether a class or function is neither ours nor of the standard library."""
    module = getattr(definition, "__module__", "")
    return is_user_module(module) and not module.startswith(__name__.partition(".")[0] + ".")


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
    if type(value) is kind and not field_hints(kind):
        return None
    cls, arguments = get_origin(kind) or kind or NoneType, get_args(kind)
    if cls is Annotated or isinstance(kind, typing.NewType):
        return find_mistyped_part(value, arguments[0] if arguments else kind.__supertype__)
    if cls is Union or cls is UnionType:
        if type(value) in arguments and find_mistyped_part(value, type(value)) is None:
            return None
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
    return [
        (getattr(value, name, None), x)
        for name, x in field_hints(type(value) if _is_record(cls) else cls).items()
    ]


def global_objects() -> frozenset[int]:
    """Return the ``id`` of each object that a user's module, or a class in one, has a name for."""
    modules = [x for k, x in [*sys.modules.items()] if is_user_module(k)]
    named = [x for module in modules for x in getattr(module, "__dict__", {}).values()]
    named += [y for x in named if issubclass(type(x), type) for y in vars(x).values()]
    return frozenset(map(id, named))


@cache
def is_user_module(name: object) -> bool:
    """Return whether a module is outside the checker, the language and the standard library.

    ``name`` may be any ``__module__``. That of a compiled class, such as the type of Cython's
    functions, need not be a string.
    """
    if not isinstance(name, str):
        return False
    package = name.partition(".")[0]
    if package in sys.stdlib_module_names:
        file = getattr(sys.modules.get(package), "__file__", None)
        return file is not None and not file.startswith((sys.base_prefix, STANDARD_LIBRARY))
    is_ours = f"{name}.".startswith(("ballotproof.spec.lang.", "ballotproof.model_check."))
    return not (is_ours or name == "ballotproof" or package in ("msgspec", "numpy"))
