"""The order in which TLC enumerates a set, which decides CHOOSE, folds and the first error.

Model values come first. Sets and functions are ordered by size, then functions by their domains,
and then by their parts. Strings, field names and model values are ordered by the time at which TLC
first read them (:mod:`..tlc_intern_order`); those that no module contains follow alphabetically.

**Source** the ``compareTo`` methods of ``tlc2.value.impl``, in tlaplus/tlaplus.
"""

from __future__ import annotations

import math
from collections.abc import Iterable
from functools import lru_cache
from typing import Any, ClassVar

from .values import Function, LazyFunction, ModelValue, Value

__all__ = ["UNREAD", "TlcOrder", "in_tlc_order"]

MOST_CACHED = 1 << 12
UNREAD = 1 << 29
"""The rank of a word that TLC does not read before the search."""


class TlcOrder:
    """The order for one model. Its ``words`` are read only as far as they are needed."""

    current: ClassVar[TlcOrder]
    """The order of the model that is being evaluated."""

    def __init__(self, words: Iterable[str] = ()) -> None:
        self._words = iter(words)
        self._ranks: dict[str, int] = {}
        # The id tells {0, 1} from BOOLEAN; the cache keeps the value alive, so that it is unique.
        self._sort_set = lru_cache(MOST_CACHED)(lambda s, _: tuple(sorted(s, key=self.key)))
        self._key_of_function = lru_cache(MOST_CACHED)(self._compute_key_of_function)

    def rank(self, word: str) -> int:
        """Return the position of a string, or of the name of a model value."""
        ranks = self._ranks
        while word not in ranks:
            if (read := next(self._words, None)) is None:
                return UNREAD
            ranks.setdefault(read, len(ranks))
        return ranks[word]

    def sort(self, values: Iterable[Value]) -> Iterable[Value]:
        """Return the elements of a set in order."""
        if isinstance(values, frozenset):
            return self._sort_set(values, id(values)) if len(values) > 1 else values
        if isinstance(values, range) or getattr(values, "is_ordered", False):
            return values
        return sorted(values, key=self.key)

    def key(self, value: Value) -> tuple[Any, ...]:
        """Return what sorts as the value does in TLC."""
        match value:
            case int() | float():
                return (1 if isinstance(value, bool) else 2, value)
            case ModelValue():
                return (0, self.rank(value.name), value.number)
            case str():
                return (3, self.rank(value), value)
            case tuple():
                indices = ((2, i) for i in range(1, len(value) + 1))
                return (5, len(value), *indices, *map(self.key, value))
            case Function():
                return self._key_of_function(value, id(value))
            case LazyFunction():
                return self.key(value.force())
            case _ if not getattr(value, "finite", True):
                return (4, math.inf, repr(value))
            case _:
                return (4, len(value), *sorted(map(self.key, value)))

    def _compute_key_of_function(self, f: Function, _: int) -> tuple[Any, ...]:
        entries = sorted((self.key(k), self.key(v)) for k, v in f.items())
        return (5, len(f), *(k for k, _ in entries), *(v for _, v in entries))


TlcOrder.current = TlcOrder()


def in_tlc_order(values: Iterable[Value]) -> Iterable[Value]:
    """Return the elements of a set in the order of the current model."""
    return TlcOrder.current.sort(values)
