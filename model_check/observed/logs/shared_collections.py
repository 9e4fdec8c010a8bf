"""Structure sharing for the sets, bags and networks of the states that a log leaves possible.

A log of n lines mentions about n messages, and most specifications keep them all. If each state had
its own copy, a line would cost O(n) and the whole log O(n²). So the elements common to all possible
states are stored once, in :class:`IndexedMultiset`, and each state has a :class:`MultisetOverlay`
with its differences. After each line, :func:`merge_common_changes_into_base` moves what
the states agree on into the shared part, which keeps the overlays small.
"""

from __future__ import annotations

from collections.abc import Collection, Hashable, Iterable, Iterator, MutableMapping
from typing import Any

__all__ = ["IndexedMultiset", "MultisetOverlay", "merge_common_changes_into_base"]


ABSENT = -1
"""The count of an absent element. It is not 0, which a network may store before it removes one."""


class IndexedMultiset:
    """Elements with their counts, and indexes from the values of record fields to elements."""

    __slots__ = ("counts", "places")

    def __init__(self) -> None:
        self.counts: dict[Any, int] = {}
        self.places: dict[tuple[type[Any], str], dict[Hashable, dict[Any, None]]] = {}

    def set_count(self, x: Any, count: int) -> None:
        """Set the count of an element, or remove it if the count is :data:`ABSENT`."""
        if count == ABSENT:
            self.counts.pop(x, None)
        else:
            self.counts[x] = count
        for (kind, name), found in self.places.items():
            if isinstance(x, kind):
                among = found.setdefault(getattr(x, name), {})
                if count == ABSENT:
                    among.pop(x, None)
                else:
                    among[x] = None

    def lookup_by_field(self, kind: type[Any], name: str, value: Hashable) -> Collection[Any]:
        """Return the records of a class in which a field has this value."""
        if (kind, name) not in self.places:
            places = self.places[kind, name] = {}
            for x in self.counts:
                if isinstance(x, kind):
                    places.setdefault(getattr(x, name), {})[x] = None
        return self.places[kind, name].get(value, ())


class MultisetOverlay(MutableMapping[Any, int]):
    """The elements of one state: the shared ones, overridden by the counts in ``own``.

    It takes the place of the dict or frozenset within a ``Network``, ``Bag`` or ``Set``.
    """

    __slots__ = ("own", "shared")

    def __init__(self, shared: IndexedMultiset, own: dict[Any, int]) -> None:
        self.shared = shared
        self.own = own

    @classmethod
    def from_counts(cls, shared: IndexedMultiset, counts: dict[Any, int]) -> MultisetOverlay:
        """Build the overlay that contains exactly these elements."""
        own = {x: n for x, n in counts.items() if shared.counts.get(x) != n}
        own.update((x, ABSENT) for x in shared.counts if x not in counts)
        return cls(shared, own)

    def copy(self) -> MultisetOverlay:
        return MultisetOverlay(self.shared, dict(self.own))

    def __getitem__(self, x: Any) -> int:
        found = self.own.get(x)
        if found is None:
            return self.shared.counts[x]
        if found == ABSENT:
            raise KeyError(x)
        return found

    def __contains__(self, x: object) -> bool:
        found = self.own.get(x)
        return x in self.shared.counts if found is None else found != ABSENT

    def __setitem__(self, x: Any, count: int) -> None:
        if self.shared.counts.get(x) == count:
            self.own.pop(x, None)
        else:
            self.own[x] = count

    def __delitem__(self, x: Any) -> None:
        if x not in self:
            raise KeyError(x)
        if x in self.shared.counts:
            self.own[x] = ABSENT
        else:
            del self.own[x]

    def __iter__(self) -> Iterator[Any]:
        """Iterate over the elements that are present when the iteration begins."""
        own, counts = self.own, self.shared.counts
        here = [x for x in counts if own.get(x) != ABSENT]
        return iter(here + [x for x, n in own.items() if n != ABSENT and x not in counts])

    def __len__(self) -> int:
        counts = self.shared.counts
        return len(counts) + sum((n != ABSENT) - (x in counts) for x, n in self.own.items())

    def __eq__(self, other: object) -> bool:
        if isinstance(other, MultisetOverlay) and other.shared is self.shared:
            return self.own == other.own
        if isinstance(other, frozenset):
            return len(self) == len(other) and all(x in self for x in other)
        return super().__eq__(other)

    def __hash__(self) -> int:
        return hash(frozenset(self.own.items()))

    def __ior__(self, others: Iterable[Any]) -> MultisetOverlay:
        for x in others:
            self[x] = 1
        return self

    def __isub__(self, others: Iterable[Any]) -> MultisetOverlay:
        for x in others:
            self.pop(x, None)
        return self

    def records_matching(self, kind: type[Any], known: dict[str, Hashable]) -> Iterator[Any]:
        """Yield the records of a class in which these fields have these values."""
        places = [self.shared.lookup_by_field(kind, name, value) for name, value in known.items()]
        fewest = min(places, key=len, default=self.shared.counts)
        for x in [*fewest, *(x for x in self.own if x not in self.shared.counts)]:
            if isinstance(x, kind) and x in self:
                if all(getattr(x, name) == value for name, value in known.items()):
                    yield x


def merge_common_changes_into_base(held: Collection[MultisetOverlay]) -> None:
    """Move the changes that all overlays share into the shared part. Pass every live overlay."""
    held = list({id(x): x for x in held}.values())
    first, *others = held
    agreed = [item for item in first.own.items() if all(item in x.own.items() for x in others)]
    for x, count in agreed:
        first.shared.set_count(x, count)
        for one in held:
            del one.own[x]
