"""Detect whether a history's values are key-value pairs, as ``jepsen.independent`` writes them.

The first read decides: with pairs, it is called with a key and nil. Without a read, the writes and
compare-and-sets must decide. ``cas [7 [1 2]]`` replaces 1 by 2 at key 7, or, without keys, replaces
7 by ``[1 2]``. The second reading is possible only if 7 was written as a whole value.

**Source** github.com/jepsen-io/jepsen, jepsen/src/jepsen/independent.clj (``tuple``).
"""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Sequence
from typing import TypeGuard

import msgspec

from .events import Event, to_hashable_value
from .operation import GIVE_BACK, RETURN_NOTHING
from .values import equality_key, format_value

__all__ = ["LOOKAHEAD_EVENTS", "AmbiguousKeysError", "detect_keyed_values", "is_pair"]

LOOKAHEAD_EVENTS = 100_000
"""The first read is sought within this many events, and further while all values are pairs."""


class AmbiguousKeysError(ValueError):
    """The history can be read both with and without keys. ``line`` is where that shows."""

    def __init__(self, line: int, why: str) -> None:
        super().__init__(why)
        self.line = line


def is_pair(value: object) -> TypeGuard[Sequence[object]]:
    """Return whether a value is a list of two elements."""
    return isinstance(value, list | tuple) and len(value) == 2


def detect_keyed_values(
    events: Iterator[tuple[int, Event]], most: int
) -> tuple[list[tuple[int, Event]], bool]:
    """Return the events consumed (at most ``most``), and whether values are key-value pairs.

    **Errors** AmbiguousKeysError.
    """
    seen: list[tuple[int, Event]] = []
    alike = True  # so far, every argument is a pair that may begin with a key
    for line, event in events:
        seen.append((line, event))
        if event.type == "invoke":
            value = event.value
            if event.f == "txn":  # no micro-operation is a scalar
                return seen, is_pair(value) and not isinstance(value[0], list | tuple)
            if event.f in GIVE_BACK or event.f in ("acquire", "release"):
                keyless = event.key is msgspec.UNSET
                return seen, keyless and is_pair(value) and value[1] is None
            if event.f in RETURN_NOTHING or event.f == "cas":
                alike = (
                    alike
                    and event.key is msgspec.UNSET
                    and is_pair(value)
                    and (event.f != "cas" or is_pair(value[1]))
                )
        if len(seen) >= (most if alike else LOOKAHEAD_EVENTS):
            break
    return seen, alike and _detect_keys_from_writes(seen)


def _detect_keys_from_writes(seen: list[tuple[int, Event]]) -> bool:
    """Return whether the pairs begin with a key, if all values are pairs and there is no read."""
    keys: set[Hashable] = set()
    whole: set[Hashable] = {None}
    swaps: list[tuple[int, Sequence[object]]] = []
    appends = False
    for line, event in seen:
        value = event.value
        if event.type != "invoke" or not is_pair(value):
            continue
        if event.f == "cas":
            swaps.append((line, value))
            whole.add(equality_key(to_hashable_value(value[1])))
        elif event.f in RETURN_NOTHING:
            keys.add(equality_key(to_hashable_value(value[0])))
            whole.add(equality_key(to_hashable_value(value)))
            appends = appends or event.f == "append"  # append takes a string, never a pair
    first = [(line, value, equality_key(to_hashable_value(value[0]))) for line, value in swaps]
    if appends or not any(start in whole for _, _, start in first):
        return appends or bool(swaps)
    for line, value, start in first:
        if start in keys or start not in whole:
            key, change = map(format_value, map(to_hashable_value, value))
            raise AmbiguousKeysError(
                line,
                f"cas may be of key {key}, with {change}, or of no key, from {key} to {change}, "
                "and no read tells which; give each event its `key`, and the value without it",
            )
    return False
