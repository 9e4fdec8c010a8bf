"""Convert the Python values of in-memory events, so that unequal values stay unequal."""

from __future__ import annotations

import dataclasses
import math
from collections.abc import Mapping
from contextlib import suppress
from enum import Enum
from typing import Any, cast

import msgspec

from .values import PLAIN, MapValue, SetValue, Symbol, Value, format_value

__all__ = ["from_python_value"]


def from_python_value(value: Any) -> Value:
    """Return a hashable copy of a value. A list equals a tuple, and NaN equals itself."""
    if type(value) in PLAIN:
        return cast("Value", value)
    match value:
        case Enum() if isinstance(value, int | str):
            return from_python_value(value.value)
        case float() if math.isnan(value):
            return Symbol("NaN")
        case bytearray() | memoryview():
            return bytes(value)
        case list() | tuple():
            return tuple(map(from_python_value, value))
        case set() | frozenset():
            return SetValue(tuple(sorted(map(from_python_value, value), key=format_value)))
        case Mapping():
            pairs = ((from_python_value(k), from_python_value(x)) for k, x in value.items())
            return MapValue(tuple(sorted(pairs, key=lambda pair: format_value(pair[0]))))
        case _:
            return _from_instance(value)


def _from_instance(value: Any) -> Value:
    """Keep a hashable object, and convert any other to a map of its class and its fields."""
    with suppress(TypeError):
        hash(value)
        return cast("Value", value)
    if isinstance(value, msgspec.Struct):
        fields = msgspec.structs.asdict(value)
    elif dataclasses.is_dataclass(value):
        fields = {x.name: getattr(value, x.name) for x in dataclasses.fields(value)}
    else:
        fields = msgspec.to_builtins(value)
    return from_python_value(dict([(Symbol(":class"), type(value).__qualname__), *fields.items()]))
