"""How much room there is for ints, sequences and lists, which have no bound of their own.

A program that needs more room stops and names the bound (:data:`Bounds.keys`), which is then
widened. Nothing is ever cut off.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ....spec.lang.errors import Unsupported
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
from .flow import Kinds
from .patterns import Patterns

__all__ = [
    "BRIEF",
    "Bounds",
    "DENSE",
    "ELSEWHERE",
    "LARGEST_INT",
    "OutOfBounds",
    "TOO_LARGE",
    "observe",
]

BRIEF = "lines of a function"
"""While there is a bound on these, programs are made to compile quickly rather than to run so."""

DENSE = "sets of ints as bits"
LONG_LIST = 64
"""Once something has grown so long, DENSE is among the bounds, and such sets may have many bits."""

LARGEST_INT = (1 << 62) - 1
"""With either sign. Such an int fits a lane, and the sum of two fits a word."""
ELSEWHERE = "the interpreter can run it (--engine interpret)"
TOO_LARGE = f"an int reaches 2**62 or -2**62, which is too large for machine code; {ELSEWHERE}"


class Bounds:
    """How much room there is for each int, sequence and list, by the name of its place.

    A place is ``term`` (a state field), ``Entry.term`` (of a record, wherever it occurs), and
    ``x[]`` for what is inside ``x``. Bounds only ever grow.
    """

    def __init__(self, kinds: Kinds | None = None) -> None:
        self.kinds = Kinds() if kinds is None else kinds
        self.patterns = Patterns()
        self.low: dict[str, int] = {}
        self.high: dict[str, int] = {}
        self.room: dict[str, int] = {}
        self.keys: list[tuple[str, str]] = []
        self._numbers: dict[tuple[str, str], int] = {}
        self._widened: set[int] = set()
        self._met: dict[str, set[Any]] = {}

    def new_among(self, place: str, elements: Iterable[Any]) -> list[Any]:
        """Those for which no room was made at this place before."""
        met = self._met.setdefault(place, set())
        new = [x for x in elements if x not in met]
        met.update(new)
        return new

    def number(self, which: str, place: str) -> int:
        """The number by which a program names the bound that it has hit."""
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
        """The bounds, and the numbers of their names, that another search has ended with."""
        self.low, self.high, self.room = dict(low), dict(high), dict(room)
        self._met.clear()
        self.keys = [(which, place) for which, place in keys]
        self._numbers = {key: i for i, key in enumerate(self.keys)}

    def extent(self) -> dict[str, int]:
        """For each place a number that grows whenever room is made there."""
        facts = {f"facts {x}": len(seen) for x, seen in self.patterns.seen.items()}
        ints = {f"ints {x}": high - self.low[x] for x, high in self.high.items()}
        return facts | ints | self.room

    def spare(self) -> None:
        """Give the sets that were observed a third more room: the fullest are too rare to be met by
        chance, and widening would add a half."""
        for place, elements in self._met.items():
            if (room := self.room[place]) > 3:
                self.admit_length(place, min(len(elements), room + room // 3))

    def brevity(self) -> int | None:
        """The number of the bound :data:`BRIEF`, if it has made the program a slower one."""
        return self._numbers.get(("brief", BRIEF)) if BRIEF in self.room else None

    def set_apart(self, kind: str, sort: Sort) -> str:
        """Give computed values of a sort a place of their own."""
        self.length(f"{kind} {sort}")
        return self.place_of(kind, sort)

    def place_of(self, kind: str, sort: Sort) -> str:
        """The place of values that are ``temporary``, or ``local`` to a loop."""
        return own if (own := f"{kind} {sort}") in self.room else kind

    def ints(self, place: str) -> tuple[int, int]:
        """The least and the greatest int that have a place; 0 always has."""
        return self.low.setdefault(place, 0), self.high.setdefault(place, 1)

    def length(self, place: str) -> int:
        """How many elements have a place."""
        return self.room.setdefault(place, 1)

    def widen(self, number: int) -> None:
        """Make more room where a program found too little. **Errors** Unsupported."""
        which, place = self.keys[number]
        match which:
            case "size":
                raise Unsupported(f"{place}: {TOO_LARGE}")
            case "low":
                self.low[place] = -_wider(-self.low[place])
            case "high" if place.startswith(("temporary", "local")):  # mostly what some field holds
                self.high[place] = max(_wider(self.high[place]), min(63, max(self.high.values())))
            case "high":
                self.high[place] = _wider(self.high[place])
            case "brief":
                del self.room[place]
            case "pattern":
                self.patterns.widen(place)
            case _ if place.startswith(("temporary ", "local ")):  # which no state pays for
                more = self.room[place] * (3 if number in self._widened else 1)
                self.room[place] += max(min(more, 64), self.room[place] // 2)
                self._widened.add(number)
            case _:
                self.room[place] += max(1, self.room[place] // 2)
        if which == "room" and self.room[place] >= LONG_LIST:
            self.length(DENSE)
        self.level()

    def level(self) -> None:
        """Make as much room for each int as for others of its kind."""
        done: set[str] = set()
        for place in list(self.high):
            if place in done:
                continue
            same = self.kinds.like(place)
            done.update(same)
            places = [x for x in same if x in self.high]
            lengths = [
                self.room[x[4:]] for x in same if x.startswith("len ") and x[4:] in self.room
            ]
            high = max([self.high[x] for x in places] + [0])
            for x in places:
                self.high[x] = high
                for length in lengths:
                    self.admit(x, length)

    def admit(self, place: str, value: int) -> None:
        """An int that occurs. Room is made in whole bits."""
        low, high = self.ints(place)
        while value < low and low > -LARGEST_INT:  # the search may never come to a larger one
            low = 2 * low - 1
        while value > high and high < LARGEST_INT:
            high = 2 * high + 1
        self.low[place], self.high[place] = low, high

    def admit_length(self, place: str, value: int) -> None:
        self.room[place] = max(self.length(place), value)


def _wider(most: int) -> int:
    """A bit more; for what has counted far, half as many bits again: it is likely to go on."""
    more = most.bit_length() // 2 if most >= 1023 else 1
    return max(2 * most + 1, min((most + 1 << more) - 1, LARGEST_INT))


class OutOfBounds(Exception):
    """A value has no room; ``key`` is the bound that it breaks."""

    def __init__(self, which: str, place: str) -> None:
        super().__init__(f"{which} of {place}")
        self.which = which
        self.place = place


def observe(sort: Sort, value: Any, place: str, bounds: Bounds, codec: Codec) -> None:
    """Make room for a value that occurs at a place."""
    match sort:
        case IntSort():
            bounds.admit(place, value)
        case OptionSort():
            if value is not None:
                observe(sort.of, value, place, bounds, codec)
        case TupleSort():
            for i, (s, x) in enumerate(zip(sort.items, value, strict=True)):
                observe(s, x, f"{place}.{i}", bounds, codec)
        case RecordSort():
            for (name, s), x in zip(sort.fields, value[1:], strict=True):
                observe(s, x, f"{sort.name}.{name}", bounds, codec)
        case UnionSort():
            observe(codec.records[value[0]], value, place, bounds, codec)
        case SeqSort():
            bounds.admit_length(place, len(value))
            for x in dict.fromkeys(value):
                observe(sort.of, x, f"{place}[]", bounds, codec)
        case SetSort(UnionSort(records)):
            for record in records:
                tag = codec.tags[record]
                mine = [x for x in value if x[0] == tag]
                observe(SetSort(record), mine, f"{place}.{record}", bounds, codec)
        case SetSort():
            bounds.admit_length(place, len(value))
            for x in bounds.new_among(place, value):
                bounds.patterns.note(sort.of, x)
                observe(sort.of, x, f"{place}[]", bounds, codec)
        case BagSort():
            bounds.admit_length(place, sum(copies for _, copies in value))
            for x, _ in value:
                observe(sort.of, x, f"{place}[]", bounds, codec)
        case MapSort():
            for x in value:
                observe(sort.value, x, place, bounds, codec)
        case _:
            pass
