"""Describe a numbered value as plain data, for a process that has imported the same code.

A description is a tree that names classes. It is used only if it gives the same value back, so a
value with shared parts, a closure or a global object has none.
"""

from __future__ import annotations

import sys
from enum import Enum
from functools import reduce
from pathlib import Path
from types import NoneType
from typing import Any

from msgspec import msgpack

from ...spec.lang.nodes.shapes import Instance, NotUnderstood, shape_of
from ...spec.lang.stored_types import is_struct
from ...spec.lang.values import Sort, SubsetOf
from .handlers import Handlers
from .record_parts import PartialHandlers
from .values import Values, build_record

PLAIN = (NoneType, bool, int, float, str, bytes)


def export_value(handlers: Handlers, number: int) -> bytes | None:
    """Return the description of a value or a hollow record, if it has one."""
    values = handlers.values
    try:
        if isinstance(handlers, PartialHandlers) and (hollow := handlers.find_hollow(number)):
            slot, kept = hollow
            return msgpack.encode((slot, [None if x < 0 else _encode(values, x) for x in kept]))
        return msgpack.encode((None, [_encode(values, number)]))
    except Exception:  # a user's class may raise anything
        return None


def import_value(handlers: Handlers, data: bytes) -> int | None:
    """Return the number of a described value, unless this process cannot make it."""
    slot, parts = msgpack.decode(data)
    try:
        kept = [
            -1 if x is None else handlers.values.number(_build(msgpack.decode(x))) for x in parts
        ]
    except Exception:  # likewise
        return None
    if slot is None:
        return kept[0]
    assert isinstance(handlers, PartialHandlers)
    return handlers.number_hollow(slot, tuple(kept))


def _encode(values: Values, number: int) -> bytes:
    data = msgpack.encode(_describe(value := values.copy(number), {}))
    if values.pack(_build(msgpack.decode(data))) != values.packed[number]:
        raise NotUnderstood(value)
    return data


def _name_module(name: str) -> str:
    """The name of a module that was imported by its path depends on the process, so use that."""
    members = vars(sys.modules[name])
    return str(members["__file__"]) if "__text__" in members else name


def _find_module(name: str) -> object:
    if name in sys.modules:
        return sys.modules[name]
    stem = Path(name).stem
    candidates = [x for key, x in sys.modules.items() if key.startswith(stem)]
    return next(x for x in candidates if getattr(x, "__file__", None) == name)


def _describe(value: Any, seen: dict[int, object]) -> Any:
    cls: Any = value if isinstance(value, type) else type(value)
    name = _name_module(cls.__module__), cls.__qualname__
    if cls is value:
        return name, None, None
    if cls in PLAIN:
        return value
    if isinstance(value, Enum):
        return name, value.name, ()
    if isinstance(value, Sort) and not isinstance(value, SubsetOf):
        return name, value.index, ()
    shape = shape_of(cls)
    is_known = isinstance(shape, Instance) or isinstance(value, tuple | frozenset)
    if shape is None or not is_known or id(value) in seen:
        raise NotUnderstood(value)
    if shape.has_identity:
        seen[id(value)] = value
    layout, parts = shape.split(value)
    return name, layout, [_describe(x, seen) for x in parts]


def _build(data: Any) -> Any:
    if type(data) is not list:
        return data
    (module, name), layout, parts = data
    cls: Any = reduce(getattr, name.split("."), _find_module(module))
    if parts is None:
        return cls
    if issubclass(cls, Enum):
        return cls[layout]
    if issubclass(cls, Sort):
        return cls.element(layout)
    shape, parts = shape_of(cls), [*map(_build, parts)]
    assert shape is not None
    return build_record(cls, parts) if is_struct(cls) else shape.make(layout, parts)
