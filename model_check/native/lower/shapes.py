"""Shapes: how the values of each sort are represented as bit fields.

A value is a fixed number of *lanes*, integers of a fixed width. Unused lanes are 0,
so that two values of one shape are equal if all their lanes are::

    bool, element, subset, enumeration    one lane: its number
    int                                   one lane: the number itself; packed as its distance from
                                          the lower bound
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
from ....spec.lang.errors import InternalError, IntTooLarge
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
from .adaptive_bounds import LARGEST_INT, TOO_LARGE

__all__ = [
    "WORD_BITS",
    "BitSetElementDomain",
    "BitSetShape",
    "IntShape",
    "Lane",
    "MapShape",
    "OptionShape",
    "ProductShape",
    "ScalarShape",
    "SeqShape",
    "SetSplitByClassShape",
    "Shape",
    "SortedListShape",
    "UnionShape",
    "cardinality",
]

WORD_BITS = 63
"""The bits used in a word. The sign bit stays clear, so no word of a state is negative."""
CODE_BITS = WORD_BITS
"""The bits of a word that codes may fill. Tests lower it to get codes of several words."""


@dataclass(frozen=True, slots=True)
class Lane:
    """A bit field of ``width`` bits that holds the values from ``low`` upwards."""

    width: int
    low: int = 0


@dataclass(frozen=True)
class ScalarShape:
    """The shape of an element, subset, enumeration member or bool, which is stored as its index."""

    sort: Sort
    size: int

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        return (Lane(bits_needed(self.size)),)


@dataclass(frozen=True)
class IntShape:
    """The shape of the ints from ``low`` to ``high``. ``place`` is None for intermediate values."""

    low: int
    high: int
    place: str | None = None
    sort: Sort = INT

    def __post_init__(self) -> None:
        if self.high > LARGEST_INT or self.low < -LARGEST_INT:
            raise IntTooLarge(TOO_LARGE)

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        return (Lane(bits_needed(self.high - self.low + 1), self.low),)


@dataclass(frozen=True)
class OptionShape:
    """The shape of an optional value: a presence bit, then the value."""

    sort: OptionSort
    of: Shape

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        return (Lane(1), *self.of.lanes)


@dataclass(frozen=True)
class ProductShape:
    """The shape of a record or tuple."""

    sort: RecordSort | TupleSort
    parts: tuple[Shape, ...]

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        return tuple(lane for part in self.parts for lane in part.lanes)

    @cached_property
    def part_lane_offsets(self) -> tuple[int, ...]:
        """The first lane of each part."""
        return tuple(itertools.accumulate((len(p.lanes) for p in self.parts), initial=0))


@dataclass(frozen=True)
class UnionShape:
    """The shape of a union of record classes: a tag, then lanes that the classes share."""

    sort: UnionSort
    records: tuple[ProductShape, ...]

    @cached_property
    def lane_indices_by_class(self) -> tuple[tuple[int, ...], ...]:
        """For each class, the lane of the union that holds each of its own lanes."""
        return self._shared_lane_assignment[0]

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        return (Lane(bits_needed(len(self.records))), *self._shared_lane_assignment[1])

    @cached_property
    def _shared_lane_assignment(self) -> tuple[tuple[tuple[int, ...], ...], list[Lane]]:
        """Assign lanes: fields with the same name and shape share theirs, and others take free
        ones."""
        lanes: list[Lane] = []
        named: dict[tuple[str, Shape], tuple[int, ...]] = {}
        taken: list[set[int]] = [set() for _ in self.records]
        seats: list[dict[int, int]] = [{} for _ in self.records]
        fields = [
            (r, name, shape, record.part_lane_offsets[i])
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


class PackedElementsShapeBase:
    """The base of shapes that store elements as codes. A code's first word leaves ``SPARE`` bits
    free."""

    SPARE: ClassVar[int] = 0
    of: Shape

    @cached_property
    def decode_cache(self) -> dict[tuple[int, ...], Value]:
        """A cache of elements by their codes, for :mod:`.encoding`."""
        return {}

    @cached_property
    def lane_ranges_by_word(self) -> tuple[range, ...]:
        """For each word of a code, the lanes of the element that it holds."""
        starts, used = [0], self.SPARE
        for i, lane in enumerate(self.of.lanes):
            if used + lane.width > CODE_BITS:
                starts.append(i)
                used = 0
            used += lane.width
        return tuple(map(range, starts, (*starts[1:], len(self.of.lanes))))

    @cached_property
    def word_widths(self) -> tuple[int, ...]:
        """The bits used in each word of a code."""
        return tuple(
            sum(self.of.lanes[i].width for i in group) for group in self.lane_ranges_by_word
        )

    @cached_property
    def lane_positions(self) -> tuple[tuple[int, int], ...]:
        """For each lane of an element, its word in the code and its lowest bit there."""
        return tuple(
            (word, sum(lane.width for lane in self.of.lanes[i + 1 : group.stop]))
            for word, group in enumerate(self.lane_ranges_by_word)
            for i in group
        )


@dataclass(frozen=True)
class SeqShape(PackedElementsShapeBase):
    """The shape of a sequence of at most ``room`` elements, each stored as its code."""

    sort: SeqSort
    of: Shape
    room: int
    place: str | None = None

    @cached_property
    def codes_per_row(self) -> int:
        """How many codes share a word."""
        return max(1, CODE_BITS // max(self.word_widths) if any(self.word_widths) else self.room)

    @cached_property
    def row_count(self) -> int:
        return max(1, -(-self.room // self.codes_per_row))

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        counts = (
            min(self.codes_per_row, self.room - k * self.codes_per_row)
            for k in range(self.row_count)
        )
        rows = (Lane(count * bits) for count in counts for bits in self.word_widths)
        return (Lane(bits_needed(self.room + 1)), *rows)


@dataclass(frozen=True)
class BitSetElementDomain:
    """The possible elements of one record class (or all elements) of a bit set, one bit each.

    ``first`` is the part's first lane within the set. ``sizes`` are the bits in each lane.
    """

    element: Shape
    domain: tuple[Value, ...]
    first: int
    sizes: tuple[int, ...]

    @cached_property
    def index_by_element(self) -> dict[Value, int]:
        return {x: i for i, x in enumerate(self.domain)}

    def decode_elements_from_lanes(self, lanes: list[int]) -> list[Value]:
        """Return the elements whose bits are set in the lanes of a set."""
        found, start = [], 0
        for lane, size in enumerate(self.sizes, self.first):
            bits = lanes[lane] & (1 << size) - 1
            while bits:
                found.append(self.domain[start + (bits & -bits).bit_length() - 1])
                bits &= bits - 1
            start += size
        return found

    def bit_position(self, number: int) -> tuple[int, int]:
        """Return the lane and the bit of the element with this index."""
        lane = self.first
        for size in self.sizes:
            if number < size:
                return lane, number
            number -= size
            lane += 1
        raise InternalError("no such element")


@dataclass(frozen=True)
class BitSetShape:
    """The shape of a set with one bit for each possible element, in a single part."""

    sort: SetSort
    parts: tuple[BitSetElementDomain, ...]

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        return tuple(Lane(size) for part in self.parts for size in part.sizes)


@dataclass(frozen=True)
class SortedListShape(PackedElementsShapeBase):
    """The shape of a set or bag as a list of at most ``room`` codes, largest first. Each code has
    one extra bit that is always set, which marks its slot as occupied."""

    SPARE: ClassVar[int] = 1

    sort: SetSort | BagSort
    of: Shape
    room: int
    place: str | None = None

    @cached_property
    def occupied_bit(self) -> int:
        """The bit that is always set, in the first word."""
        return 1 << self.word_widths[0]

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        return (Lane(self.word_widths[0] + 1), *map(Lane, self.word_widths[1:])) * self.room


@dataclass(frozen=True)
class SetSplitByClassShape:
    """The shape of a set of several record classes: one set for each class, concatenated."""

    sort: SetSort
    parts: tuple[BitSetShape | SortedListShape, ...]

    @cached_property
    def lanes(self) -> tuple[Lane, ...]:
        return tuple(lane for part in self.parts for lane in part.lanes)

    @cached_property
    def part_lane_offsets(self) -> tuple[int, ...]:
        """The first lane of each part."""
        return tuple(itertools.accumulate((len(p.lanes) for p in self.parts), initial=0))


@dataclass(frozen=True)
class MapShape:
    """The shape of a total map: its values in the order of the keys."""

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
    | BitSetShape
    | SortedListShape
    | SetSplitByClassShape
    | MapShape
)


def bits_needed(size: int) -> int:
    """Return the number of bits needed to distinguish ``size`` values."""
    return max(0, size - 1).bit_length()


def cardinality(shape: Shape) -> int | None:
    """Return the number of values of a shape, or None if they are too many to enumerate."""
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
        case BitSetShape():
            bits = sum(lane.width for lane in shape.lanes)
            return 1 << bits if bits <= 10 else None
        case _:
            return None
