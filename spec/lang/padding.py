"""Logs that have forgotten their first entries, and still number the others as before."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import chain, repeat
from typing import Any, TypeVar

__all__ = ["PaddedTuple", "padded"]

T = TypeVar("T")

LONGEST_PLAIN = 1000
"""Up to this many copies are really stored. A search stays far below it, so only a running node
meets a :class:`PaddedTuple`."""


def padded(filler: T, count: int, rest: tuple[T, ...]) -> tuple[T, ...]:
    """Return ``(filler,) * count + rest``, in memory that does not grow with ``count``.

    A node compacts its log with it. The result stays that small, also on disk, under indexing,
    slicing and ``+``. Its items must be immutable.

    >>> padded("gone", 2, ("c", "d"))
    ('gone', 'gone', 'c', 'd')
    """
    if count <= LONGEST_PLAIN:
        return (filler,) * count + tuple(rest)
    return PaddedTuple(filler, count, tuple(rest))


class PaddedTuple(tuple[Any, ...]):
    """A tuple that stores its first ``padding`` items once, as ``filler``.

    The underlying tuple is empty, so every method of ``tuple`` is overridden.
    """

    filler: Any
    padding: int
    rest: tuple[Any, ...]

    def __new__(cls, filler: Any, padding: int, rest: tuple[Any, ...]) -> PaddedTuple:
        made = super().__new__(cls)
        made.filler, made.padding, made.rest = filler, padding, rest
        return made

    def __reduce__(self) -> tuple[Any, ...]:
        return PaddedTuple, (self.filler, self.padding, self.rest)

    def __len__(self) -> int:
        return self.padding + len(self.rest)

    def __iter__(self) -> Iterator[Any]:
        return chain(repeat(self.filler, self.padding), self.rest)

    def __reversed__(self) -> Iterator[Any]:
        return chain(reversed(self.rest), repeat(self.filler, self.padding))

    def __getitem__(self, key: Any) -> Any:
        if not isinstance(key, slice):
            if not -len(self) <= key < len(self):
                raise IndexError("tuple index out of range")
            at = key % len(self) - self.padding
            return self.filler if at < 0 else self.rest[at]
        start, stop, step = key.indices(len(self))
        if step != 1:
            return tuple(self[i] for i in range(start, stop, step))
        rest = self.rest[max(start - self.padding, 0) : max(stop - self.padding, 0)]
        return padded(self.filler, min(stop, self.padding) - start, rest)

    def __add__(self, other: Any) -> Any:
        if not isinstance(other, tuple):
            return NotImplemented
        return PaddedTuple(self.filler, self.padding, self.rest + tuple(other))

    def __radd__(self, other: Any) -> Any:
        return other + tuple(self)

    def __mul__(self, times: Any) -> Any:
        return tuple(self) * times

    __rmul__ = __mul__

    def __contains__(self, item: object) -> bool:
        return item in (self.filler, *self.rest)

    def count(self, item: Any, /) -> int:
        return self.padding * (self.filler,).count(item) + self.rest.count(item)

    def index(self, *arguments: Any) -> int:
        return tuple(self).index(*arguments)

    def __eq__(self, other: object) -> bool:
        if isinstance(other, PaddedTuple) and other.padding == self.padding:
            return (self.filler, self.rest) == (other.filler, other.rest)
        return isinstance(other, tuple) and len(self) == len(other) and tuple(self) == other

    def __ne__(self, other: object) -> bool:
        return not self == other

    def __lt__(self, other: Any) -> Any:
        return tuple(self) < other

    def __le__(self, other: Any) -> Any:
        return tuple(self) <= other

    def __gt__(self, other: Any) -> Any:
        return tuple(self) > other

    def __ge__(self, other: Any) -> Any:
        return tuple(self) >= other

    def __hash__(self) -> int:
        return hash(tuple(self))

    def __repr__(self) -> str:
        return f"padded({self.filler!r}, {self.padding}, {self.rest!r})"
