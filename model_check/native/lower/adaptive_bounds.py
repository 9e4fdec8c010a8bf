"""Adaptive bounds for ints, sequences and lists, which the specification leaves unbounded.

A program that exceeds a bound stops and names it (:data:`Bounds.keys`). The bound is then widened
and the program regenerated. No value is ever truncated.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ....spec.lang.errors import IntTooLarge
from ...backends.codec import Codec
from ...ir.sorts import (
    BagSort,
    IntSort,
    MapSort,
    OptionSort,
    RecordSort,
    SeqSort,
    SetSort,
    Sort,
    TupleSort,
    UnionSort,
)
from .element_patterns import ObservedElementRelations
from .int_flow import IntFlowGroups

__all__ = [
    "BRIEF",
    "DENSE",
    "INTERNED",
    "LARGEST_INT",
    "TOO_LARGE",
    "USE_INTERPRETER",
    "Bounds",
    "OutOfBounds",
    "widen_bounds_to_fit",
]

BRIEF = "lines of a function"
"""While this bound exists, programs are generated to compile quickly rather than to run quickly."""

INTERNED = "interned values"
"""If this bound exists, programs use :mod:`.interned`, whose values need no bounds."""

DENSE = "sets of ints as bits"
LONG_LIST = 64
"""Once a list is this long, DENSE is added to the bounds, which allows large bit sets of ints."""

LARGEST_INT = (1 << 62) - 1
"""The largest magnitude of an int. Such an int fits a lane, and the sum of two fits a word."""
USE_INTERPRETER = "the interpreter can run it (--engine interpret)"
TOO_LARGE = f"an int reaches 2**62 or -2**62, which is too large for native code; {USE_INTERPRETER}"


class Bounds:
    """The range of each int and the capacity of each sequence and list, by the name of its place.

    A *place* is ``term`` (a state field), ``Entry.term`` (a record field, wherever the record
    occurs), or ``x[]`` (the elements of ``x``). Bounds only ever grow.
    """

    def __init__(self, kinds: IntFlowGroups | None = None) -> None:
        self.kinds = IntFlowGroups() if kinds is None else kinds
        self.patterns = ObservedElementRelations()
        self.low: dict[str, int] = {}
        self.high: dict[str, int] = {}
        self.room: dict[str, int] = {}
        self.keys: list[tuple[str, str]] = []
        self._numbers: dict[tuple[str, str], int] = {}
        self._widened: set[int] = set()
        self._met: dict[str, set[Any]] = {}

    def remember_and_return_unseen_elements(self, place: str, elements: Iterable[Any]) -> list[Any]:
        """Return the elements not seen at this place before, and remember them."""
        met = self._met.setdefault(place, set())
        new = [x for x in elements if x not in met]
        met.update(new)
        return new

    def id_of_bound(self, which: str, place: str) -> int:
        """Return the number by which a program reports that it exceeded this bound."""
        key = (which, place)
        if key not in self._numbers:
            self._numbers[key] = len(self.keys)
            self.keys.append(key)
        return self._numbers[key]

    def restore(
        self,
        low: dict[str, int],
        high: dict[str, int],
        room: dict[str, int],
        keys: list[tuple[str, str]],
    ) -> None:
        """Restore the bounds and their numbering from another search."""
        self.low, self.high, self.room = dict(low), dict(high), dict(room)
        self._met.clear()
        self.keys = [(which, place) for which, place in keys]
        self._numbers = {key: i for i, key in enumerate(self.keys)}

    def bound_sizes_by_name(self) -> dict[str, int]:
        """Return, for each place, a number that grows whenever its bounds are widened."""
        facts = {f"facts {x}": len(seen) for x, seen in self.patterns.seen.items()}
        ints = {f"ints {x}": high - self.low[x] for x, high in self.high.items()}
        return facts | ints | self.room

    def add_spare_capacity(self) -> None:
        """Add a third to the capacity of the sampled sets. The fullest sets are too rare to be
        sampled, and widening would add a half."""
        for place, elements in self._met.items():
            if (room := self.room[place]) > 3:
                self.widen_to_include_length(place, min(len(elements), room + room // 3))

    def unroll_limit_id_if_reached(self) -> int | None:
        """Return the number of the bound :data:`BRIEF` if it has made the program slower, else
        None."""
        return self._numbers.get(("brief", BRIEF)) if BRIEF in self.room else None

    def add_bound_for_intermediate_values(self, kind: str, sort: Sort) -> str:
        """Give the computed values of a sort their own place, and return its name."""
        self.capacity(f"{kind} {sort}")
        return self.intermediate_bound_name(kind, sort)

    def intermediate_bound_name(self, kind: str, sort: Sort) -> str:
        """Return the place of ``temporary`` values of a sort, or of those ``local`` to a loop."""
        return own if (own := f"{kind} {sort}") in self.room else kind

    def int_range(self, place: str) -> tuple[int, int]:
        """Return the least and the greatest int that fit at a place. The range always includes
        0."""
        return self.low.setdefault(place, 0), self.high.setdefault(place, 1)

    def capacity(self, place: str) -> int:
        """Return how many elements fit at a place."""
        return self.room.setdefault(place, 1)

    def widen(self, number: int) -> None:
        """Widen the bound that a program has exceeded. **Errors** Unsupported."""
        which, place = self.keys[number]
        match which:
            case "size":
                raise IntTooLarge(f"{place}: {TOO_LARGE}")
            case "low":
                self.low[place] = -_next_wider_limit(-self.low[place])
            case "high" if place.startswith(("temporary", "local")):  # mostly what some field holds
                self.high[place] = max(
                    _next_wider_limit(self.high[place]), min(63, max(self.high.values()))
                )
            case "high":
                self.high[place] = _next_wider_limit(self.high[place])
            case "brief":
                del self.room[place]
            case "pattern":
                self.patterns.widen(place)
            case _ if place.startswith(("temporary ", "local ")):  # these take no space in a state
                more = self.room[place] * (3 if number in self._widened else 1)
                self.room[place] += max(min(more, 64), self.room[place] // 2)
                self._widened.add(number)
            case _:
                self.room[place] += max(1, self.room[place] // 2)
        if which == "room" and self.room[place] >= LONG_LIST:
            self.capacity(DENSE)
        self.equalise_related_int_bounds()

    def equalise_related_int_bounds(self) -> None:
        """Give each int the same upper bound as the ints that flow into or out of it."""
        done: set[str] = set()
        for place in list(self.high):
            if place in done:
                continue
            same = self.kinds.group_of(place)
            done.update(same)
            places = [x for x in same if x in self.high]
            lengths = [
                self.room[x[4:]] for x in same if x.startswith("len ") and x[4:] in self.room
            ]
            high = max([self.high[x] for x in places] + [0])
            for x in places:
                self.high[x] = high
                for length in lengths:
                    self.widen_to_include_int(x, length)

    def widen_to_include_int(self, place: str, value: int) -> None:
        """Widen a place's range, by whole bits, to include a value."""
        low, high = self.int_range(place)
        while value < low and low > -LARGEST_INT:  # the search may never come to a larger one
            low = 2 * low - 1
        while value > high and high < LARGEST_INT:
            high = 2 * high + 1
        self.low[place], self.high[place] = low, high

    def widen_to_include_length(self, place: str, value: int) -> None:
        self.room[place] = max(self.capacity(place), value)


def _next_wider_limit(most: int) -> int:
    """Add one bit to a limit, or half as many bits again to a large one, which is likely to keep
    growing."""
    more = most.bit_length() // 2 if most >= 1023 else 1
    return max(2 * most + 1, min((most + 1 << more) - 1, LARGEST_INT))


class OutOfBounds(Exception):
    """A value exceeds the bound ``which`` of a ``place``."""

    def __init__(self, which: str, place: str) -> None:
        super().__init__(f"{which} of {place}")
        self.which = which
        self.place = place


def widen_bounds_to_fit(sort: Sort, value: Any, place: str, bounds: Bounds, codec: Codec) -> None:
    """Widen the bounds so that a value fits at a place."""
    match sort:
        case IntSort():
            bounds.widen_to_include_int(place, value)
        case OptionSort():
            if value is not None:
                widen_bounds_to_fit(sort.of, value, place, bounds, codec)
        case TupleSort():
            for i, (s, x) in enumerate(zip(sort.items, value, strict=True)):
                widen_bounds_to_fit(s, x, f"{place}.{i}", bounds, codec)
        case RecordSort():
            for (name, s), x in zip(sort.fields, value[1:], strict=True):
                widen_bounds_to_fit(s, x, f"{sort.name}.{name}", bounds, codec)
        case UnionSort():
            widen_bounds_to_fit(codec.records[value[0]], value, place, bounds, codec)
        case SeqSort():
            bounds.widen_to_include_length(place, len(value))
            for x in dict.fromkeys(value):
                widen_bounds_to_fit(sort.of, x, f"{place}[]", bounds, codec)
        case SetSort(UnionSort(records)):
            for record in records:
                tag = codec.tags[record]
                mine = [x for x in value if x[0] == tag]
                widen_bounds_to_fit(SetSort(record), mine, f"{place}.{record}", bounds, codec)
        case SetSort():
            bounds.widen_to_include_length(place, len(value))
            for x in bounds.remember_and_return_unseen_elements(place, value):
                bounds.patterns.record_element(sort.of, x)
                widen_bounds_to_fit(sort.of, x, f"{place}[]", bounds, codec)
        case BagSort():
            bounds.widen_to_include_length(place, sum(copies for _, copies in value))
            for x, _ in value:
                widen_bounds_to_fit(sort.of, x, f"{place}[]", bounds, codec)
        case MapSort():
            for x in value:
                widen_bounds_to_fit(sort.value, x, place, bounds, codec)
        case _:
            pass
