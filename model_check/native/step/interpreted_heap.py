"""Slices and a dict in place of the loops of :mod:`.heap`, for a kernel that CPython runs.

Native code needs a loop over words, which is the slowest way for Python. These functions replace
those of the same names, and give the same results. No caller copies between overlapping words.
"""

from __future__ import annotations

from . import layout as at
from .heap import allocate, fail
from .layout import M

interned: dict[bytes, int] = {}
"""Stands for the hash table of values. Each loaded program is given its own."""


def copy(source: int, target: int, words: int) -> int:
    if words > 0:
        M[target : target + words] = M[source : source + words]
    return 0


def are_equal(first: int, second: int, words: int) -> int:
    return words <= 0 or M[first : first + words] == M[second : second + words]


def intern(base: int) -> int:
    items = M[base : M[at.TOP]]
    M[at.TOP] = base
    if not items or M[at.STATUS]:
        return 0
    key = items.tobytes()
    if key in interned:
        return interned[key]
    value = allocate(len(items) + 1)
    if not value or not M[at.INTERNED_ROOM]:
        return fail(at.FULL)
    M[at.INTERNED_ROOM] -= 1
    M[value] = len(items)
    M[value + 1 : value + 1 + len(items)] = items
    interned[key] = value
    return value


def count(collection: int, word: int) -> int:
    return M[collection + 1 : collection + 1 + M[collection]].count(word)
