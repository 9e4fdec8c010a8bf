"""The order in which TLC enumerates a set.

TLC compares strings, field names and model values by the time at which it first read them: the
values of the configuration, then the identifiers of the modules, then their string literals.

**Source** ``UniqueString.compareTo`` and the ``compareTo`` methods of ``tlc2.value.impl``, in
tlaplus/tlaplus.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from functools import lru_cache
from typing import Any

from ..comments import blank_comments
from .values import Function, LazyFunction, ModelValue, Value

__all__ = ["TlcOrder"]

WORD = re.compile(r'"((?:[^"\\\n]|\\.)*)"|(\w+)')
MOST_CACHED_SETS = 1 << 12


class TlcOrder:
    """``values`` are the texts of the configured constants; ``modules`` begin with the root."""

    def __init__(self, values: Iterable[str], modules: Sequence[str]) -> None:
        words = [WORD.findall(blank_comments(text)) for text in modules]
        names = [string or name for text in values for string, name in WORD.findall(text)]
        names += [name for module in words for _, name in module if name]
        names += [string for module in reversed(words) for string, name in module if not name]
        self._ranks = {name: rank for rank, name in enumerate(dict.fromkeys(names))}
        self._sort_set = lru_cache(MOST_CACHED_SETS)(self._sort)

    def sort(self, values: Iterable[Value]) -> Iterable[Value]:
        """Return the elements of a set in order."""
        if isinstance(values, range):
            return values
        # The id tells {0, 1} from BOOLEAN; the cache keeps the set alive, so that it is unique.
        if isinstance(values, frozenset | tuple):
            return self._sort_set(values, id(values))
        return self._sort(values)

    def _sort(self, values: Iterable[Value], _: int = 0) -> list[Value]:
        return sorted(values, key=self.key)

    def key(self, value: Value) -> tuple[Any, ...]:
        """Return what sorts as the value does in TLC."""
        match value:
            case ModelValue():
                return (0, self._ranks.setdefault(value.name, len(self._ranks)))
            case int():
                return (1, value)
            case str():
                return (2, self._ranks.setdefault(value, len(self._ranks)))
            case tuple():
                return (
                    3,
                    len(value),
                    *((1, i) for i in range(1, len(value) + 1)),
                    *map(self.key, value),
                )
            case Function():
                keys = self._sort(value)
                return (3, len(keys), *map(self.key, keys), *(self.key(value[k]) for k in keys))
            case LazyFunction():
                return self.key(value.force())
            case _:
                return (4, len(value), *sorted(map(self.key, value)))
