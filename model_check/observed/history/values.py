"""The values that clients write and read: their equality, and how they are printed.

Values are those of JSON. ``true`` and ``"1"`` are not numbers, while ``1`` and ``1.0`` are equal,
because JSON has a single number type (RFC 8259, section 6). In Python ``True == 1``, so values are
compared with :func:`values_equal` and hashed by their :func:`equality_key`.
"""

from __future__ import annotations

import re
from collections.abc import Hashable
from enum import Enum

import msgspec

__all__ = ["PLAIN", "Fields", "Symbol", "Value", "identity", "same", "shown"]

Value = Hashable
"""A value that is written, read or enqueued. ``None`` means no value: a key that was never written,
or an empty queue."""


class Fields(msgspec.Struct, frozen=True):
    """A JSON object or an EDN map, as pairs sorted by the printed form of their keys."""

    items: tuple[tuple[Value, Value], ...]


class Symbol(msgspec.Struct, frozen=True):
    """A value that JSON lacks, such as a keyword, a symbol or an instant, kept as its text."""

    text: str


class _Truth(Enum):
    """The keys of true and false, which equal no number."""

    FALSE = 0
    TRUE = 1


PLAIN = frozenset({int, str, type(None)})
"""The types whose values are their own equality key."""


def identity(value: Value) -> Hashable:
    """Return a hashable key that is equal for two values exactly if the values are equal."""
    if type(value) in PLAIN:
        return value
    match value:
        case bool():
            return _Truth(value)
        case tuple():
            return tuple(map(identity, value))
        case Fields(items):
            return Fields(tuple((identity(k), identity(x)) for k, x in items))
        case _:
            return value


def same(a: Value, b: Value) -> bool:
    """Return whether two values are equal as JSON values."""
    if type(a) is type(b) and type(a) in PLAIN:
        return a == b
    return a == b and identity(a) == identity(b)


BARE = re.compile(r"[^\W\d][\w./-]*")
"""The strings that are printed without quotes, unless they are among the reserved ``WORDS``."""

WORDS = frozenset({"true", "false", "null", "nothing", "none", "nan", "inf", "infinity"})


def shown(value: Value) -> str:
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
            return f"[{', '.join(map(shown, value))}]"
        case Fields(items):
            return f"{{{', '.join(f'{shown(k)}: {shown(x)}' for k, x in items)}}}"
        case Symbol(text):
            return text
        case _:
            return str(value) if isinstance(value, int | float) else repr(value)
