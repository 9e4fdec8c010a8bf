"""Slices in place of the loops of :mod:`.heap`, for a kernel that CPython runs.

Native code needs a loop over words, which is the slowest way for Python. These functions replace
those of the same names, and give the same results. No caller copies between overlapping words.
"""

from __future__ import annotations

from .layout import M


def copy(source: int, target: int, words: int) -> int:
    if words > 0:
        M[target : target + words] = M[source : source + words]
    return 0


def are_equal(first: int, second: int, words: int) -> int:
    return words <= 0 or M[first : first + words] == M[second : second + words]


def count(collection: int, word: int) -> int:
    return M[collection + 1 : collection + 1 + M[collection]].count(word)
