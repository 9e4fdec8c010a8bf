"""An ordered set of keys, kept as a list of short sorted lists: a B+ tree with two levels.

The layout is that of Grant Jenks's ``sortedcontainers``. That package is not used, because the
simulator and ``ballotproof.raft`` import this module and need no package but msgspec.
"""

from __future__ import annotations

from bisect import bisect_left, insort
from collections.abc import Iterable

from .slow_work import sort_releasing_gil
from .spans import Span

__all__ = ["KeyIndex"]

LEAF_KEYS = 512
"""A leaf is split when it has twice as many keys."""


class KeyIndex:
    """An ordered set of keys. No operation sorts or copies more than one leaf.

    >>> index = KeyIndex([b"c", b"a"])
    >>> index.add(b"b")
    >>> index.count((b"b", b"z")), index.list_first_keys((b"a", b"z"), 2)
    (2, [b'a', b'b'])
    """

    def __init__(self, keys: Iterable[bytes] = ()) -> None:
        ordered = sort_releasing_gil(keys)
        self._leaves = [ordered[n : n + LEAF_KEYS] for n in range(0, len(ordered), LEAF_KEYS)]
        self._bounds = [leaf[-1] for leaf in self._leaves]
        """The last key of each leaf. No leaf is empty."""

    def add(self, key: bytes) -> None:
        """Add a key that is not in the set."""
        leaves, bounds = self._leaves, self._bounds
        if not leaves:
            self._leaves, self._bounds = [[key]], [key]
            return
        n = bisect_left(bounds, key)
        if n == len(bounds):
            n -= 1
            bounds[n] = key
        leaf = leaves[n]
        insort(leaf, key)
        if len(leaf) >= 2 * LEAF_KEYS:
            leaves[n : n + 1] = leaf[:LEAF_KEYS], leaf[LEAF_KEYS:]
            bounds.insert(n, leaf[LEAF_KEYS - 1])

    def remove(self, key: bytes) -> None:
        """Remove a key that is in the set."""
        n = bisect_left(self._bounds, key)
        leaf = self._leaves[n]
        del leaf[bisect_left(leaf, key)]
        if leaf:
            self._bounds[n] = leaf[-1]
        else:
            del self._leaves[n], self._bounds[n]

    def count(self, span: Span) -> int:
        """Count the keys in a span. **Cost** One addition for each leaf in it."""
        (first, before), (last, inside) = (
            self._find_leaf_and_position(span[0]),
            self._find_leaf_and_position(span[1]),
        )
        return sum(map(len, self._leaves[first:last])) - before + inside

    def list_first_keys(self, span: Span, most: int) -> list[bytes]:
        """Return the first ``most`` keys of a span, in order."""
        (n, at), found = self._find_leaf_and_position(span[0]), list[bytes]()
        while n < len(self._leaves) and len(found) < most:
            found += self._leaves[n][at : at + most - len(found)]
            if self._bounds[n] >= span[1]:
                return found[: bisect_left(found, span[1])]
            n, at = n + 1, 0
        return found

    def _find_leaf_and_position(self, key: bytes) -> tuple[int, int]:
        """Return the leaf and the position of the first key that is not smaller than this one."""
        n = bisect_left(self._bounds, key)
        return n, bisect_left(self._leaves[n], key) if n < len(self._leaves) else 0
