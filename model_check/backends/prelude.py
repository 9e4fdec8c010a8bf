"""The run-time library of generated Python: bags, map updates and index checks."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import lru_cache, reduce
from itertools import repeat
from typing import Any, NoReturn

from ..explore.system import Transition

__all__ = [
    "MemoTable",
    "UnexpectedNoneError",
    "add",
    "bag_add",
    "bag_count",
    "bag_of",
    "bag_remove",
    "bag_size",
    "check_narrowing",
    "check_nonnegative_index",
    "discard",
    "in_canonical_order",
    "put",
    "raise_negative_index",
    "reduce",
    "require_not_none",
    "transitions",
]

Bag = frozenset[tuple[Any, int]]


_new: Any = tuple.__new__  # a third of the time of `Transition(...)`
_TRANSITION = repeat(Transition)


def transitions(steps: Iterable[tuple[Any, ...]]) -> list[Transition]:
    """Convert (action, arguments, target) triples to transitions."""
    return [*map(_new, _TRANSITION, steps)]


def raise_negative_index(index: int) -> NoReturn:
    """Raise IndexError for a negative index or slice bound, which Python would count from the
    end."""
    raise IndexError(index)


def check_nonnegative_index(index: int) -> int:
    """Return the index, or raise IndexError if it is negative."""
    return index if index >= 0 else raise_negative_index(index)


def check_narrowing(x: Any, tags: tuple[int, ...]) -> Any:
    """Return ``x``. Raise ValueError if it is None or, given ``tags``, a record of another
    class."""
    if x is None or (tags and x[0] not in tags):
        raise ValueError(x)
    return x


class UnexpectedNoneError(ValueError):
    """None was stored or passed where the type is not optional. The arguments are its span."""


def require_not_none(x: Any, span: tuple[Any, ...]) -> Any:
    """Return ``x``, or raise UnexpectedNoneError if it is None."""
    if x is None:
        raise UnexpectedNoneError(*span)
    return x


LIMIT = 1 << 20


class MemoTable(dict[Any, Any]):
    """A memo table for an operation on cells, indexed by its operands: ``adding[sent, m]``.

    Most steps have been taken before in a state that differs only in other cells. A lookup is
    faster than building the result, and results are interned, so states share their cells and
    compare quickly. ``same`` is the intern table, which operations on the same kind of cell share.
    """

    def __init__(self, operation: Callable[..., Any], same: dict[Any, Any]) -> None:
        super().__init__()
        self._operation = operation
        self._same = same

    def __missing__(self, operands: tuple[Any, ...]) -> Any:
        value = self._operation(*operands)
        value = self._same.setdefault(value, value)
        if len(self) >= LIMIT:
            self.clear()
            self._same.clear()
        self[operands] = value
        return value


def put(entries: tuple[Any, ...], key: int, value: Any) -> tuple[Any, ...]:
    """Return the map with one entry replaced.

    >>> put((1, 2, 3), 1, 7)
    (1, 7, 3)
    """
    return (*entries[:key], value, *entries[key + 1 :])


def add(elements: frozenset[Any], x: Any) -> frozenset[Any]:
    """Return the set with ``x``."""
    return elements | {x}


def discard(elements: frozenset[Any], x: Any) -> frozenset[Any]:
    """Return the set without ``x``."""
    return elements - {x}


def bag_count(bag: Bag, x: Any) -> int:
    """Return the number of copies of ``x``.

    >>> bag_count(frozenset({("a", 1), ("b", 3)}), "b")
    3
    """
    if (x, 1) in bag:
        return 1
    for y, copies in bag:
        if y == x:
            return copies
    return 0


def bag_size(*bags: Bag) -> int:
    """Return the total number of copies in the bags."""
    return sum([copies for bag in bags for _, copies in bag])


def bag_add(bag: Bag, x: Any) -> Bag:
    """Return the bag with one more copy of ``x``.

    >>> bag_add(frozenset({("a", 1)}), "a")
    frozenset({('a', 2)})
    """
    copies = bag_count(bag, x)
    return (bag - {(x, copies)} if copies else bag) | {(x, copies + 1)}


def bag_remove(bag: Bag, x: Any) -> Bag:
    """Return the bag with one copy of ``x`` removed. **Errors** KeyError if there is none."""
    copies = bag_count(bag, x)
    if not copies:
        raise KeyError(x)
    rest = bag - {(x, copies)}
    return rest | {(x, copies - 1)} if copies > 1 else rest


def bag_of(elements: Iterable[Any]) -> Bag:
    """Return the bag with one copy for each occurrence of an element.

    >>> sorted(bag_of("aab"))
    [('a', 2), ('b', 1)]
    """
    counts: dict[Any, int] = {}
    for x in elements:
        counts[x] = counts.get(x, 0) + 1
    return frozenset(counts.items())


def in_canonical_order(elements: Iterable[Any]) -> tuple[Any, ...]:
    """Return the elements of a set in an order that is the same in every Python process.

    The order of a frozenset depends on hashes, and the hash of None is an address before Python
    3.12.
    """
    return tuple(sorted(elements, key=_sort_key))


@lru_cache(1 << 12)
def _sort_key(x: Any) -> tuple[Any, ...]:
    match x:
        case None:
            return (0,)
        case tuple():
            return (2, len(x), *map(_sort_key, x))
        case frozenset():
            return (3, len(x), *sorted(map(_sort_key, x)))
        case _:
            return (1, x)
