"""The values that clients write and read: their equality, and how they are printed.

Values are those of JSON. ``true`` and ``"1"`` are not numbers, while ``1`` and ``1.0`` are equal,
because JSON has a single number type (RFC 8259, section 6). In Python ``True == 1``, so values are
compared with :func:`values_equal` and hashed by their :func:`equality_key`.
"""

from __future__ import annotations

import re
from collections.abc import Hashable, Iterator
from enum import Enum

import msgspec

__all__ = [
    "PLAIN",
    "MapValue",
    "SetValue",
    "Symbol",
    "Value",
    "equality_key",
    "format_value",
    "values_equal",
]

Value = Hashable
"""A value that is written, read or enqueued. ``None`` means no value: a key that was never written,
or an empty queue."""


class MapValue(msgspec.Struct, frozen=True):
    """A JSON object or an EDN map, as pairs sorted by the printed form of their keys."""

    items: tuple[tuple[Value, Value], ...]


class Symbol(msgspec.Struct, frozen=True):
    """A value that JSON lacks, such as a keyword, a symbol or an instant, kept as its text."""

    text: str


class SetValue(msgspec.Struct, frozen=True):
    """An EDN set, with its elements sorted by their printed forms."""

    elements: tuple[Value, ...]

    def __iter__(self) -> Iterator[Value]:
        return iter(self.elements)


class _BooleanEqualityKey(Enum):
    """The keys of true and false, which equal no number."""

    FALSE = 0
    TRUE = 1


PLAIN = frozenset({int, str, bytes, type(None)})
"""The types whose values are their own equality key."""


def equality_key(value: Value) -> Hashable:
    """Return a hashable key that is equal for two values exactly if the values are equal."""
    if type(value) in PLAIN:
        return value
    match value:
        case bool():
            return _BooleanEqualityKey(value)
        case tuple():
            return tuple(map(equality_key, value))
        case SetValue(elements):
            return SetValue(tuple(map(equality_key, elements)))
        case MapValue(items):
            return MapValue(tuple((equality_key(k), equality_key(x)) for k, x in items))
        case _:
            return value


def values_equal(a: Value, b: Value) -> bool:
    """Return whether two values are equal as JSON values."""
    if type(a) is type(b) and type(a) in PLAIN:
        return a == b
    return a == b and equality_key(a) == equality_key(b)


BARE = re.compile(r"[^\W\d][\w./-]*")
"""The strings that are printed without quotes, unless they are among the reserved ``WORDS``."""

WORDS = frozenset({"true", "false", "null", "nothing", "none", "nan", "inf", "infinity"})


def format_value(value: Value) -> str:
    """Format a value so that different values look different."""
    match value:
        case None:
            return "nothing"
        case bool():
            return str(value).lower()
        case str():
            bare = BARE.fullmatch(value) and value.lower() not in WORDS
            return value if bare else msgspec.json.encode(value).decode()
        case float() if value.is_integer() and abs(value) < 2**53:
            return str(int(value))
        case tuple():
            return f"[{', '.join(map(format_value, value))}]"
        case MapValue(items):
            return f"{{{', '.join(f'{format_value(k)}: {format_value(x)}' for k, x in items)}}}"
        case SetValue(elements):
            return f"#{{{' '.join(map(format_value, elements))}}}"
        case _BooleanEqualityKey():
            return value.name.lower()
        case Symbol(text):
            return text
        case _:
            return str(value) if isinstance(value, int | float) else repr(value)
