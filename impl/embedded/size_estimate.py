"""Guess the encoded size of a state from a few of its values, in bounded time.

This is Knuth's estimate of a tree's size ("Estimating the efficiency of backtrack programs", 1975):
one item stands for all items of a large container. The guess only decides when an audit starts. It
takes the smaller end of the container, since a guess that is too high would delay the audit.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable
from contextlib import suppress

__all__ = ["estimate_size_bytes"]

FEW_ITEMS = 8
"""Up to this many items of a container are all measured."""
MOST_VALUES = 64
"""How many values of one attribute are looked at."""
SCALAR_BYTES = 2


def estimate_size_bytes(attributes: Iterable[object]) -> int:
    size = 0
    for x in attributes:
        with suppress(Exception):  # a user's object may raise anything; the audit reports it
            size += _estimate(x, MOST_VALUES)
    return size


def _estimate(x: object, budget: int) -> int:
    if isinstance(x, str | bytes | bytearray):
        return len(x)
    if isinstance(x, set | frozenset):  # its order differs between runs
        return len(x) * SCALAR_BYTES
    if x is None or isinstance(x, int | float) or budget < 2:
        return SCALAR_BYTES
    if isinstance(x, list | tuple | deque | dict):
        items = x.values() if isinstance(x, dict) else x
        if len(items) > FEW_ITEMS:
            ends = next(iter(items)), next(reversed(items))
            return len(items) * min(_estimate(end, (budget - 1) // 2) for end in ends)
        parts = list(items)
    else:
        names = [*getattr(x, "__dict__", ()), *getattr(type(x), "__slots__", ())]
        parts = [getattr(x, name, None) for name in names]
    return sum(_estimate(part, (budget - 1) // len(parts)) for part in parts[:budget])
