"""Sets for nondeterministic choice, and the only element of a singleton set.

These sets are built in full and grow exponentially. If a parameter can range over a sort instead,
such as a ``SubsetOf``, the search is faster and proofs can reason about it.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterable
from typing import TypeVar

from .diagnostics import Diagnostic
from .source import called_from

__all__ = ["functions", "sequences", "subsets", "the"]

K = TypeVar("K")
T = TypeVar("T")


def the(values: Iterable[T]) -> T:
    """Return the single distinct value. **Errors** BP516 if there is none or several.

    >>> the(x % 2 for x in (3, 5))
    1
    """
    found = frozenset(values)
    if len(found) != 1:
        raise Diagnostic.NOT_ONE.error(called_from(), count=len(found))
    return next(iter(found))


def subsets(values: Iterable[T]) -> frozenset[frozenset[T]]:
    """Return the power set of the values.

    >>> len(subsets(range(3)))
    8
    """
    pool = frozenset(values)
    sizes = range(len(pool) + 1)
    return frozenset(frozenset(c) for size in sizes for c in itertools.combinations(pool, size))


def sequences(values: Iterable[T], length: int) -> frozenset[tuple[T, ...]]:
    """Return all sequences of ``length`` of the values; a negative length counts as 0.

    >>> sorted(sequences((0, 1), 2))
    [(0, 0), (0, 1), (1, 0), (1, 1)]
    """
    return frozenset(itertools.product(frozenset(values), repeat=max(length, 0)))


def functions(keys: Iterable[K], values: Iterable[T]) -> frozenset[frozenset[tuple[K, T]]]:
    """Return all total functions from the keys to the values, each as a set of pairs.

    >>> sorted(map(sorted, functions((7,), (False, True))))
    [[(7, False)], [(7, True)]]
    """
    pool = frozenset(keys)
    return frozenset(frozenset(zip(pool, row, strict=True)) for row in sequences(values, len(pool)))
