"""Take lowered values apart: scalars, options, records, map entries and set classes."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from functools import partial
from typing import Any

from ....spec.lang.errors import InternalError
from ...backends.codec import Value
from ...ir.sorts import (
    BOOL,
    BoolSort,
    IntSort,
    MapSort,
    OptionSort,
    RecordSort,
    Sort,
    TupleSort,
)
from . import terms as t
from .bounds import LARGEST_INT
from .shapes import (
    IntShape,
    ListShape,
    MapShape,
    OptionShape,
    ProductShape,
    ScalarShape,
    SetShape,
    Shape,
    SplitShape,
    UnionShape,
)
from .terms import FALSE, TRUE, Const, Name, Term
from .values import Computed, Entries, Known, Optional, Product, Scan, Val, known, scans_of
from .write import TooLong, Writer

__all__ = [
    "as_record",
    "entries_of",
    "glued",
    "integer",
    "interval_of",
    "is_record",
    "looked_up",
    "need_size",
    "option_of",
    "parts_of",
    "pieces_of",
    "slice_bits",
    "tabulated",
    "term_of",
    "truth_of",
    "unlaned",
]

LARGEST_TABLE = 1 << 14


def tabulated(f: Writer, sort: Sort, make: Callable[..., Any], *values: Known) -> Known:
    """Apply a function to compile-time values, for every position of their loops."""
    scans = scans_of(values)
    size = 1
    for s in scans:
        size *= len(s.domain)
    if size > LARGEST_TABLE:
        raise TooLong
    return known(sort, scans, lambda places: make(*(v.at(places) for v in values)))


def looked_up(f: Writer, table: Sequence[int], scans: tuple[Scan, ...]) -> Term:
    """Return a term that looks up a number by the positions of these loops."""
    if table.count(table[0]) == len(table):
        return Const(table[0])
    at: Term = Const(0)
    for scan in scans:
        at = t.add(t.multiply(at, Const(len(scan.domain))), scan.index)
    return t.index(f.program.table(tuple(table)), at)


def term_of(f: Writer, v: Val) -> Term:
    """Return the term of a bool, int, element, subset or enumeration member."""
    match v:
        case Known():
            numbers = list(map(int, v.table))
            if max(map(abs, numbers)) > LARGEST_INT:
                need_size(f, looked_up(f, [int(x == _cut(x)) for x in numbers], v.scans))
                numbers = list(map(_cut, numbers))
            return looked_up(f, numbers, v.scans)
        case Computed():
            (lane,) = v.lanes
            return lane
        case _:
            pass
    raise InternalError(f"{type(v).__name__} of sort {v.sort} is no number")


TRUTH = ScalarShape(BOOL, 2)


def truth_of(term: Term) -> Val:
    """Wrap a condition as a Boolean value."""
    if isinstance(term, Const):
        return Known(BOOL, (bool(term.value),))
    return Computed(TRUTH, (term,))


def interval_of(v: Val) -> tuple[int, int]:
    """Return the least and the greatest number that a scalar can be."""
    match v:
        case Known():
            return _cut(int(min(v.table))), _cut(int(max(v.table)))
        case Computed(IntShape(low, high)):
            return low, high
        case Computed(ScalarShape(_, size)):
            return 0, size - 1
        case _:
            pass
    raise InternalError(f"{v.sort} has no interval")


def integer(f: Writer, term: Term, low: int, high: int) -> Val:
    """Wrap a term that has not overflowed its word as an int between ``low`` and ``high``. Write an
    overflow check if that range is too large for a lane."""
    if isinstance(term, Const):
        return Known(IntSort(), (term.value,))
    if low < -LARGEST_INT or high > LARGEST_INT:
        term = f.assigned(term)
        above, below = Const(LARGEST_INT), Const(-LARGEST_INT)
        need_size(f, t.both((t.less_equal(below, term), t.less_equal(term, above))))
    return Computed(IntShape(_cut(min(low, 0)), _cut(max(high, 0))), (term,))


def need_size(f: Writer, fits: Term) -> None:
    """Write a check that ends the search, naming the source position, unless an int is small
    enough."""
    facts = f.facts
    f.need(fits, -2 - f.program.bounds.number("size", str(f.span)))
    f.facts = facts  # a sum is checked again after it has changed


def _cut(x: int) -> int:
    return max(-LARGEST_INT, min(x, LARGEST_INT))


def option_of(f: Writer, v: Val) -> tuple[Term, Val | None]:
    """Return the condition that an optional value is present, and its content."""
    match v:
        case Optional():
            return v.present, v.of
        case Computed(OptionShape(of=shape)):
            return v.lanes[0], Computed(shape, v.lanes[1:])
        case Known(OptionSort() as sort):
            there = [x for x in v.table if x is not None]
            if not there:
                return FALSE, None
            present = looked_up(f, [int(x is not None) for x in v.table], v.scans)
            of = tuple(there[0] if x is None else x for x in v.table)
            return present, Known(sort.of, of, v.scans)
        case _:
            pass
    return TRUE, v  # a value where an option is wanted


def is_record(f: Writer, v: Val, record: RecordSort) -> Term:
    """Return the condition that a record is of this class."""
    match v:
        case Product():
            return TRUE if v.sort == record else FALSE
        case Known():
            tag = f.codec.tags[record]
            return looked_up(f, [int(x[0] == tag) for x in v.table], v.scans)
        case Computed(ProductShape() as shape):
            return TRUE if shape.sort == record else FALSE
        case Computed(UnionShape() as shape):
            for i, r in enumerate(shape.records):
                if r.sort == record:
                    return t.equal(v.lanes[0], Const(i)) if len(shape.records) > 1 else TRUE
            return FALSE
        case _:
            pass
    raise InternalError(f"{v.sort} is no record")


def as_record(f: Writer, v: Val, record: RecordSort) -> Val:
    """Narrow a value that is known to be of this record class."""
    match v:
        case Computed(UnionShape() as shape):
            for seats, r in zip(shape.seats, shape.records, strict=True):
                if r.sort == record:
                    return Computed(r, tuple(v.lanes[i] for i in seats))
            raise InternalError(f"{v.sort} is never {record}")
        case Known():
            tag = f.codec.tags[record]
            fitting = [x for x in v.table if x[0] == tag]
            if not fitting:
                raise InternalError(f"never {record}")
            return Known(record, tuple(x if x[0] == tag else fitting[0] for x in v.table), v.scans)
        case _:
            pass
    return v


def parts_of(v: Val) -> tuple[Val, ...]:
    """Return the parts of a tuple, or of a record whose class is known."""
    match v:
        case Product():
            return v.parts
        case Computed(ProductShape() as shape):
            ends = shape.starts[1:]
            return tuple(
                unlaned(p, v.lanes[i:j])
                for p, i, j in zip(shape.parts, shape.starts, ends, strict=False)
            )
        case Known(RecordSort() as sort):
            return tuple(
                known(s, v.scans, partial(part_at, v, i + 1))
                for i, (_, s) in enumerate(sort.fields)
            )
        case Known(TupleSort() as sort):
            return tuple(
                known(s, v.scans, partial(part_at, v, i)) for i, s in enumerate(sort.items)
            )
        case _:
            pass
    raise InternalError(f"{v.sort} has no parts")


def entries_of(f: Writer, v: Val) -> tuple[Val, ...]:
    match v:
        case Entries():
            return v.entries
        case Known(MapSort() as sort):
            return tuple(
                known(sort.value, v.scans, partial(part_at, v, i))
                for i in range(f.codec.size(sort.key))
            )
        case Computed(MapShape() as shape):
            made = unlaned(shape, v.lanes)
            assert isinstance(made, Entries)
            return made.entries
        case _:
            pass
    raise InternalError(f"{v.sort} is no map")


def unlaned(shape: Shape, lanes: tuple[Term, ...]) -> Val:
    """Build a value from its lanes. A map is split into its entries."""
    if isinstance(shape, MapShape):
        width = len(shape.of.lanes)
        cut = (lanes[i * width : (i + 1) * width] for i in range(shape.keys))
        return Entries(shape.sort, tuple(unlaned(shape.of, c) for c in cut))
    if not lanes or all(isinstance(x, Const) for x in lanes):
        if isinstance(shape, ScalarShape):
            (only,) = lanes
            assert isinstance(only, Const)
            is_bool = isinstance(shape.sort, BoolSort)
            return Known(shape.sort, (bool(only.value) if is_bool else only.value,))
    return Computed(shape, lanes)


def pieces_of(v: Computed) -> list[tuple[Sort, Computed]]:
    """Split a set by record class, and return each piece with the sort of its elements."""
    shape = v.shape
    if isinstance(shape, SplitShape):
        ends = shape.starts[1:]
        return [
            (part.sort.of, Computed(part, v.lanes[i:j]))
            for part, i, j in zip(shape.parts, shape.starts, ends, strict=False)
        ]
    assert isinstance(shape, SetShape | ListShape)
    return [(shape.sort.of, v)]


def glued(shape: SplitShape, pieces: Iterable[Computed]) -> Computed:
    """Join the pieces of each record class into one set."""
    return Computed(shape, tuple(x for piece in pieces for x in piece.lanes))


def slice_bits(word: Term, offset: int, width: int) -> Term:
    match word:
        case _ if width == 0:
            return Const(0)
        case Const(x):
            return Const(x >> offset & (1 << width) - 1)
        case Name():
            return t.Bits(word, offset, width)
        case t.Bits():
            room = min(width, word.width - offset)
            return t.Bits(word.word, word.offset + offset, room) if room > 0 else Const(0)
        case _:
            pass
    return t.band(t.shift_right(word, Const(offset)), Const((1 << width) - 1))


def part_at(v: Known, i: int, places: dict[Scan, int]) -> Value:
    """Return part ``i`` of a compile-time value at these loop positions."""
    found: tuple[Value, ...] = v.at(places)
    return found[i]
