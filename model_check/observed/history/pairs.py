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

from .events import Event, value_of
from .operation import GIVE_BACK, SILENT
from .values import identity, shown

__all__ = ["Unclear", "is_pair", "look_ahead"]

AHEAD = 100_000
"""The first read is sought within this many events, and further while all values are pairs."""


class Unclear(ValueError):
    """The history can be read both with and without keys. ``line`` is where that shows."""

    def __init__(self, line: int, why: str) -> None:
        super().__init__(why)
        self.line = line


def is_pair(value: object) -> TypeGuard[Sequence[object]]:
    """Return whether a value is a list of two elements."""
    return isinstance(value, list | tuple) and len(value) == 2


def look_ahead(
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
            if event.f in GIVE_BACK:
                keyless = event.key is msgspec.UNSET
                return seen, keyless and is_pair(value) and value[1] is None
            if event.f in SILENT or event.f == "cas":
                alike = (
                    alike
                    and event.key is msgspec.UNSET
                    and is_pair(value)
                    and (event.f != "cas" or is_pair(value[1]))
                )
        if len(seen) >= (most if alike else AHEAD):
            break
    return seen, alike and _by_what_is_written(seen)


def _by_what_is_written(seen: list[tuple[int, Event]]) -> bool:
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
            whole.add(identity(value_of(value[1])))
        elif event.f in SILENT:
            keys.add(identity(value_of(value[0])))
            whole.add(identity(value_of(value)))
            appends = appends or event.f == "append"  # append takes a string, never a pair
    first = [(line, value, identity(value_of(value[0]))) for line, value in swaps]
    if appends or not any(start in whole for _, _, start in first):
        return appends or bool(swaps)
    for line, value, start in first:
        if start in keys or start not in whole:
            key, change = map(shown, map(value_of, value))
            raise Unclear(
                line,
                f"cas may be of key {key}, with {change}, or of no key, from {key} to {change}, "
                "and no read tells which; give each event its `key`, and the value without it",
            )
    return False
