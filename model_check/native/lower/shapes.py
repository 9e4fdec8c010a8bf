"""Shapes of values: every sort as a few small integers, packed into words.

A value is a fixed number of *lanes*, integers of so many bits each. What a value does not use is 0,
so that two values of one shape are equal if all their lanes are::

    bool, element, subset, enumeration    one lane: its number
    int                                   one lane: the number itself; packed as its distance from
                                          the least one that has a place
    T | None                              1 if there is a value, then the lanes of T
    record, tuple                         the lanes of its parts
    union of records                      which record, then lanes that the records share
    sequence                              its length; the codes of its elements, side by side
    set                                   one bit for each possible element, or a list as a bag;
                                          one after the other for each record class in it
    bag                                   a list: the codes of its elements, largest first, then 0
    Map                                   the lanes of its values, in the order of the keys

The *code* of a value is all its lanes in one integer, the last lane lowest; or in several, if
they are too wide for one.
"""

from __future__ import annotations

import itertools
from functools import cached_property
from typing import ClassVar

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import InternalError, Unsupported
from ...backends.codec import Value
from ...ir.sorts import (
    INT,
    BagSort,
    MapSort,
    OptionSort,
    RecordSort,
    SeqSort,
    SetSort,
    Sort,
    TupleSort,
    UnionSort,
)
from .bounds import LARGEST_INT, TOO_LARGE

__all__ = [
    "IntShape",
    "Lane",
    "ListShape",
    "MapShape",
    "OptionShape",
    "ProductShape",
    "ScalarShape",
    "SeqShape",
    "SetPart",
    "SetShape",
    "Shape",
    "SplitShape",
    "UnionShape",
    "WORD_BITS",
    "cardinality",
]

WORD_BITS = 63
"""Bits used of a word. The sign is left alone: no value of a state is negative."""
CODE_BITS = WORD_BITS
"""Bits of a word that codes fill. Fewer are for tests, which have to see codes of several words."""


@dataclass(frozen=True, slots=True)
class Lane:
    """An integer of ``width`` bits, that holds values from ``low`` on."""

    width: int
    low: int = 0


@dataclass(frozen=True)
class ScalarShape:
    """An element, subset, member of an enumeration or bool: its number."""

    sort: Sort
    size: int

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        return (Lane(bits_for(self.size)),)


@dataclass(frozen=True)
class IntShape:
    """Ints from ``low`` to ``high``. ``place`` is None for what is only computed with."""

    low: int
    high: int
    place: str | None = None
    sort: Sort = INT

    def __post_init__(self) -> None:
        if self.high > LARGEST_INT or self.low < -LARGEST_INT:
            raise Unsupported(TOO_LARGE)

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        return (Lane(bits_for(self.high - self.low + 1), self.low),)


@dataclass(frozen=True)
class OptionShape:
    sort: OptionSort
    of: Shape

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        return (Lane(1), *self.of.lanes)


@dataclass(frozen=True)
class ProductShape:
    """A record or tuple."""

    sort: RecordSort | TupleSort
    parts: tuple[Shape, ...]

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        return tuple(lane for part in self.parts for lane in part.lanes)

    @cached_property
    def starts(self) -> tuple[int, ...]:
        """Where the lanes of each part begin."""
        return tuple(itertools.accumulate((len(p.lanes) for p in self.parts), initial=0))


@dataclass(frozen=True)
class UnionShape:
    """Records of several classes. ``seats`` says for each lane of each record which lane it has."""

    sort: UnionSort
    records: tuple[ProductShape, ...]

    @cached_property
    def seats(self) -> tuple[tuple[int, ...], ...]:
        return self._seated[0]

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        return (Lane(bits_for(len(self.records))), *self._seated[1])

    @cached_property
    def _seated(self) -> tuple[tuple[tuple[int, ...], ...], list[Lane]]:
        """Fields of one name and shape sit on the same lanes; the rest where there is room."""
        lanes: list[Lane] = []
        named: dict[tuple[str, Shape], tuple[int, ...]] = {}
        taken: list[set[int]] = [set() for _ in self.records]
        seats: list[dict[int, int]] = [{} for _ in self.records]
        fields = [
            (r, name, shape, record.starts[i])
            for r, record in enumerate(self.records)
            for i, ((name, _), shape) in enumerate(
                zip(record.sort.fields, record.parts, strict=True)  # type: ignore[union-attr]  # no tuples
            )
        ]
        count = dict.fromkeys(((name, shape) for _, name, shape, _ in fields), 0)
        for _, name, shape, _ in fields:
            count[name, shape] += 1
        for r, name, shape, start in sorted(fields, key=lambda f: -count[f[1], f[2]]):
            key = (name, shape)
            if key not in named or taken[r] & set(named[key]):
                chosen = []
                for lane in shape.lanes:
                    owners = [q for q, other, s, _ in fields if (other, s) == key]
                    free = (
                        i
                        for i, other in enumerate(lanes)
                        if i not in chosen
                        and other.low == lane.low
                        and not any(i in taken[q] for q in owners)
                    )
                    at = next(free, len(lanes))
                    if at == len(lanes):
                        lanes.append(lane)
                    lanes[at] = Lane(max(lanes[at].width, lane.width), lane.low)
                    chosen.append(at)
                named[key] = tuple(chosen)
            for i, at in enumerate(named[key]):
                taken[r].add(at)
                seats[r][start + i] = at + 1
        return tuple(tuple(s[i] for i in range(len(s))) for s in seats), lanes


class Coded:
    """What keeps elements as codes. The first word of a code leaves ``SPARE`` bits free."""

    SPARE: ClassVar[int] = 0
    of: Shape

    @cached_property
    def decoded(self) -> dict[tuple[int, ...], Value]:
        """Some elements by their codes, for :mod:`.encoding`."""
        return {}

    @cached_property
    def groups(self) -> tuple[range, ...]:
        """For each word of a code, which lanes of the element it has."""
        starts, used = [0], self.SPARE
        for i, lane in enumerate(self.of.lanes):
            if used + lane.width > CODE_BITS:
                starts.append(i)
                used = 0
            used += lane.width
        return tuple(map(range, starts, (*starts[1:], len(self.of.lanes))))

    @cached_property
    def widths(self) -> tuple[int, ...]:
        """The bits that these lanes take."""
        return tuple(sum(self.of.lanes[i].width for i in group) for group in self.groups)

    @cached_property
    def seats(self) -> tuple[tuple[int, int], ...]:
        """For each lane of an element, its word of the code and its lowest bit there."""
        return tuple(
            (word, sum(lane.width for lane in self.of.lanes[i + 1 : group.stop]))
            for word, group in enumerate(self.groups)
            for i in group
        )


@dataclass(frozen=True)
class SeqShape(Coded):
    """A sequence of at most ``room`` elements, each of which is kept as its code."""

    sort: SeqSort
    of: Shape
    room: int
    place: str | None = None

    @cached_property
    def in_a_row(self) -> int:
        """How many codes share a word."""
        return max(1, CODE_BITS // max(self.widths) if any(self.widths) else self.room)

    @cached_property
    def rows(self) -> int:
        return max(1, -(-self.room // self.in_a_row))

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        counts = (min(self.in_a_row, self.room - k * self.in_a_row) for k in range(self.rows))
        rows = (Lane(count * bits) for count in counts for bits in self.widths)
        return (Lane(bits_for(self.room + 1)), *rows)


@dataclass(frozen=True)
class SetPart:
    """The elements of one record class (or all elements): number ``i`` is a bit of a lane.

    ``first`` is the first lane of the part, within the set. ``sizes`` bits are in each lane.
    """

    element: Shape
    domain: tuple[Value, ...]
    first: int
    sizes: tuple[int, ...]

    @cached_property
    def numbers(self) -> dict[Value, int]:
        return {x: i for i, x in enumerate(self.domain)}

    def elements(self, lanes: list[int]) -> list[Value]:
        """Those whose bits are set in the lanes of a set."""
        found, start = [], 0
        for lane, size in enumerate(self.sizes, self.first):
            bits = lanes[lane] & (1 << size) - 1
            while bits:
                found.append(self.domain[start + (bits & -bits).bit_length() - 1])
                bits &= bits - 1
            start += size
        return found

    def seat(self, number: int) -> tuple[int, int]:
        """The lane and the bit of an element."""
        lane = self.first
        for size in self.sizes:
            if number < size:
                return lane, number
            number -= size
            lane += 1
        raise InternalError("no such element")


@dataclass(frozen=True)
class SetShape:
    """A set as bits, in one part."""

    sort: SetSort
    parts: tuple[SetPart, ...]

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        return tuple(Lane(size) for part in self.parts for size in part.sizes)


@dataclass(frozen=True)
class ListShape(Coded):
    """A set or bag as a list of at most ``room`` codes, largest first. A code has one bit more
    than the element needs, which is always set."""

    SPARE: ClassVar[int] = 1

    sort: SetSort | BagSort
    of: Shape
    room: int
    place: str | None = None

    @cached_property
    def top(self) -> int:
        """The bit that is always set, in the first word."""
        return 1 << self.widths[0]

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        return (Lane(self.widths[0] + 1), *map(Lane, self.widths[1:])) * self.room


@dataclass(frozen=True)
class SplitShape:
    """A set of records of several classes: the sets of those of each class, one after the other."""

    sort: SetSort
    parts: tuple[SetShape | ListShape, ...]

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        return tuple(lane for part in self.parts for lane in part.lanes)

    @cached_property
    def starts(self) -> tuple[int, ...]:
        """Where the lanes of each part begin."""
        return tuple(itertools.accumulate((len(p.lanes) for p in self.parts), initial=0))


@dataclass(frozen=True)
class MapShape:
    sort: MapSort
    keys: int
    of: Shape

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        return self.of.lanes * self.keys


Shape = (
    ScalarShape
    | IntShape
    | OptionShape
    | ProductShape
    | UnionShape
    | SeqShape
    | SetShape
    | ListShape
    | SplitShape
    | MapShape
)


def bits_for(size: int) -> int:
    """Bits that tell so many values apart."""
    return max(0, size - 1).bit_length()


def cardinality(shape: Shape) -> int | None:
    """How many values a shape has, if each int in it has its own number; None for many."""
    match shape:
        case ScalarShape():
            return shape.size
        case IntShape():
            return shape.high - shape.low + 1
        case OptionShape():
            inner = cardinality(shape.of)
            return None if inner is None else inner + 1
        case ProductShape():
            total = 1
            for part in shape.parts:
                size = cardinality(part)
                if size is None:
                    return None
                total *= size
            return total
        case SetShape():
            bits = sum(lane.width for lane in shape.lanes)
            return 1 << bits if bits <= 10 else None
        case _:
            return None
