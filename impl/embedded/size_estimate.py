"""A lower bound of the encoded size of a state, in bounded time.

It decides how long an audit may wait. So it counts only what it has seen: an extrapolation from a
few items could be far too high, and a divergence would stay unnoticed for that long.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import is_dataclass
from itertools import islice

from msgspec import Struct

from .codec import list_fields

__all__ = ["least_size_bytes"]

MOST_VALUES = 20_000
"""How many values are looked at, in about ten milliseconds."""


def least_size_bytes(attributes: Iterable[object], most_values: int = MOST_VALUES) -> int:
    """Count a byte for each character of a text, and for each item of a container."""
    size, values, seen = 0, list(attributes), set[int]()
    for x in values:  # the list grows during iteration
        if isinstance(x, str | bytes | bytearray):
            size += len(x)
        elif not isinstance(x, int | float) and id(x) not in seen:  # a shared object counts once
            seen.add(id(x))
            with suppress(Exception):  # a user's object may raise anything; the audit reports it
                count, parts = _list_parts(x)
                size += count
                values += islice(parts, max(0, most_values - len(values)))
    return size


def _list_parts(x: object) -> tuple[int, Iterable[object]]:
    if isinstance(x, dict):
        return len(x), x.values()
    if isinstance(x, list | tuple | deque):
        return len(x), x
    if isinstance(x, set | frozenset):  # its order differs between runs
        return len(x), ()
    if is_dataclass(x) or isinstance(x, Struct):
        return 1, [getattr(x, name) for name, _, _ in list_fields(type(x))]
    return 0, ()
