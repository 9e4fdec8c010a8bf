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
from .adaptive_bounds import LARGEST_INT
from .code_writer import FunctionWriter, UnrollLimitExceeded
from .shapes import (
    BitSetShape,
    IntShape,
    MapShape,
    OptionShape,
    ProductShape,
    ScalarShape,
    SetSplitByClassShape,
    Shape,
    SortedListShape,
    UnionShape,
)
from .terms import FALSE, TRUE, Const, Name, Term
from .values import (
    LoopIndexOverConstants,
    MapValue,
    OptionalValue,
    ProductValue,
    RuntimeValue,
    StaticValue,
    Val,
    loops_that_values_depend_on,
    tabulate_static_value,
)

__all__ = [
    "apply_to_static_values",
    "condition_to_bool_value",
    "entries_of_map",
    "int_value_with_overflow_check",
    "join_set_classes",
    "lookup_by_loop_positions",
    "lower_record_class_test",
    "narrow_to_record",
    "option_presence_and_payload",
    "record_or_tuple_parts",
    "scalar_term",
    "scalar_value_range",
    "slice_bits",
    "split_set_by_class",
    "value_from_lanes",
    "write_int_overflow_check",
]

LARGEST_TABLE = 1 << 14


def apply_to_static_values(
    f: FunctionWriter, sort: Sort, make: Callable[..., Any], *values: StaticValue
) -> StaticValue:
    """Apply a function to compile-time values, for every position of their loops."""
    scans = loops_that_values_depend_on(values)
    size = 1
    for s in scans:
        size *= len(s.domain)
    if size > LARGEST_TABLE:
        raise UnrollLimitExceeded
    return tabulate_static_value(
        sort, scans, lambda places: make(*(v.value_at(places) for v in values))
    )


def lookup_by_loop_positions(
    f: FunctionWriter, table: Sequence[int], scans: tuple[LoopIndexOverConstants, ...]
) -> Term:
    """Return a term that looks up a number by the positions of these loops."""
    if table.count(table[0]) == len(table):
        return Const(table[0])
    at: Term = Const(0)
    for scan in scans:
        at = t.add(t.multiply(at, Const(len(scan.domain))), scan.index)
    return t.table_lookup_term(f.program.intern_table(tuple(table)), at)


def scalar_term(f: FunctionWriter, v: Val) -> Term:
    """Return the term of a bool, int, element, subset or enumeration member."""
    match v:
        case StaticValue():
            numbers = list(map(int, v.table))
            if max(map(abs, numbers)) > LARGEST_INT:
                write_int_overflow_check(
                    f,
                    lookup_by_loop_positions(
                        f, [int(x == _clamp_int(x)) for x in numbers], v.scans
                    ),
                )
                numbers = list(map(_clamp_int, numbers))
            return lookup_by_loop_positions(f, numbers, v.scans)
        case RuntimeValue():
            (lane,) = v.lanes
            return lane
        case _:
            pass
    raise InternalError(f"{type(v).__name__} of sort {v.sort} is no number")


TRUTH = ScalarShape(BOOL, 2)


def condition_to_bool_value(term: Term) -> Val:
    """Wrap a condition as a Boolean value."""
    if isinstance(term, Const):
        return StaticValue(BOOL, (bool(term.value),))
    return RuntimeValue(TRUTH, (term,))


def scalar_value_range(v: Val) -> tuple[int, int]:
    """Return the least and the greatest number that a scalar can be."""
    match v:
        case StaticValue():
            return _clamp_int(int(min(v.table))), _clamp_int(int(max(v.table)))
        case RuntimeValue(IntShape(low, high)):
            return low, high
        case RuntimeValue(ScalarShape(_, size)):
            return 0, size - 1
        case _:
            pass
    raise InternalError(f"{v.sort} has no interval")


def int_value_with_overflow_check(f: FunctionWriter, term: Term, low: int, high: int) -> Val:
    """Wrap a term that has not overflowed its word as an int between ``low`` and ``high``. Write an
    overflow check if that range is too large for a lane."""
    if isinstance(term, Const):
        return StaticValue(IntSort(), (term.value,))
    if low < -LARGEST_INT or high > LARGEST_INT:
        term = f.assign_to_local(term)
        above, below = Const(LARGEST_INT), Const(-LARGEST_INT)
        write_int_overflow_check(
            f, t.conjunction((t.less_equal(below, term), t.less_equal(term, above)))
        )
    return RuntimeValue(IntShape(_clamp_int(min(low, 0)), _clamp_int(max(high, 0))), (term,))


def write_int_overflow_check(f: FunctionWriter, fits: Term) -> None:
    """Write a check that ends the search, naming the source position, unless an int is small
    enough."""
    facts = f.facts
    f.write_check(fits, -2 - f.program.bounds.id_of_bound("size", str(f.span)))
    f.facts = facts  # a sum is checked again after it has changed


def _clamp_int(x: int) -> int:
    return max(-LARGEST_INT, min(x, LARGEST_INT))


def option_presence_and_payload(f: FunctionWriter, v: Val) -> tuple[Term, Val | None]:
    """Return the condition that an optional value is present, and its content."""
    match v:
        case OptionalValue():
            return v.present, v.of
        case RuntimeValue(OptionShape(of=shape)):
            return v.lanes[0], RuntimeValue(shape, v.lanes[1:])
        case StaticValue(OptionSort() as sort):
            there = [x for x in v.table if x is not None]
            if not there:
                return FALSE, None
            present = lookup_by_loop_positions(f, [int(x is not None) for x in v.table], v.scans)
            of = tuple(there[0] if x is None else x for x in v.table)
            return present, StaticValue(sort.of, of, v.scans)
        case _:
            pass
    return TRUE, v  # a value where an option is wanted


def lower_record_class_test(f: FunctionWriter, v: Val, record: RecordSort) -> Term:
    """Return the condition that a record is of this class."""
    match v:
        case ProductValue():
            return TRUE if v.sort == record else FALSE
        case StaticValue():
            tag = f.codec.tags[record]
            return lookup_by_loop_positions(f, [int(x[0] == tag) for x in v.table], v.scans)
        case RuntimeValue(ProductShape() as shape):
            return TRUE if shape.sort == record else FALSE
        case RuntimeValue(UnionShape() as shape):
            for i, r in enumerate(shape.records):
                if r.sort == record:
                    return t.equal(v.lanes[0], Const(i)) if len(shape.records) > 1 else TRUE
            return FALSE
        case _:
            pass
    raise InternalError(f"{v.sort} is no record")


def narrow_to_record(f: FunctionWriter, v: Val, record: RecordSort) -> Val:
    """Narrow a value that is known to be of this record class."""
    match v:
        case RuntimeValue(UnionShape() as shape):
            for seats, r in zip(shape.lane_indices_by_class, shape.records, strict=True):
                if r.sort == record:
                    return RuntimeValue(r, tuple(v.lanes[i] for i in seats))
            raise InternalError(f"{v.sort} is never {record}")
        case StaticValue():
            tag = f.codec.tags[record]
            fitting = [x for x in v.table if x[0] == tag]
            if not fitting:
                raise InternalError(f"never {record}")
            return StaticValue(
                record, tuple(x if x[0] == tag else fitting[0] for x in v.table), v.scans
            )
        case _:
            pass
    return v


def record_or_tuple_parts(v: Val) -> tuple[Val, ...]:
    """Return the parts of a tuple, or of a record whose class is known."""
    match v:
        case ProductValue():
            return v.parts
        case RuntimeValue(ProductShape() as shape):
            ends = shape.part_lane_offsets[1:]
            return tuple(
                value_from_lanes(p, v.lanes[i:j])
                for p, i, j in zip(shape.parts, shape.part_lane_offsets, ends, strict=False)
            )
        case StaticValue(RecordSort() as sort):
            return tuple(
                tabulate_static_value(s, v.scans, partial(static_component_at, v, i + 1))
                for i, (_, s) in enumerate(sort.fields)
            )
        case StaticValue(TupleSort() as sort):
            return tuple(
                tabulate_static_value(s, v.scans, partial(static_component_at, v, i))
                for i, s in enumerate(sort.items)
            )
        case _:
            pass
    raise InternalError(f"{v.sort} has no parts")


def entries_of_map(f: FunctionWriter, v: Val) -> tuple[Val, ...]:
    match v:
        case MapValue():
            return v.entries
        case StaticValue(MapSort() as sort):
            return tuple(
                tabulate_static_value(sort.value, v.scans, partial(static_component_at, v, i))
                for i in range(f.codec.sort_size(sort.key))
            )
        case RuntimeValue(MapShape() as shape):
            made = value_from_lanes(shape, v.lanes)
            assert isinstance(made, MapValue)
            return made.entries
        case _:
            pass
    raise InternalError(f"{v.sort} is no map")


def value_from_lanes(shape: Shape, lanes: tuple[Term, ...]) -> Val:
    """Build a value from its lanes. A map is split into its entries."""
    if isinstance(shape, MapShape):
        width = len(shape.of.lanes)
        cut = (lanes[i * width : (i + 1) * width] for i in range(shape.keys))
        return MapValue(shape.sort, tuple(value_from_lanes(shape.of, c) for c in cut))
    if not lanes or all(isinstance(x, Const) for x in lanes):
        if isinstance(shape, ScalarShape):
            (only,) = lanes
            assert isinstance(only, Const)
            is_bool = isinstance(shape.sort, BoolSort)
            return StaticValue(shape.sort, (bool(only.value) if is_bool else only.value,))
    return RuntimeValue(shape, lanes)


def split_set_by_class(v: RuntimeValue) -> list[tuple[Sort, RuntimeValue]]:
    """Split a set by record class, and return each piece with the sort of its elements."""
    shape = v.shape
    if isinstance(shape, SetSplitByClassShape):
        ends = shape.part_lane_offsets[1:]
        return [
            (part.sort.of, RuntimeValue(part, v.lanes[i:j]))
            for part, i, j in zip(shape.parts, shape.part_lane_offsets, ends, strict=False)
        ]
    assert isinstance(shape, BitSetShape | SortedListShape)
    return [(shape.sort.of, v)]


def join_set_classes(shape: SetSplitByClassShape, pieces: Iterable[RuntimeValue]) -> RuntimeValue:
    """Join the pieces of each record class into one set."""
    return RuntimeValue(shape, tuple(x for piece in pieces for x in piece.lanes))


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
    return t.bitwise_and(t.shift_right(word, Const(offset)), Const((1 << width) - 1))


def static_component_at(v: StaticValue, i: int, places: dict[LoopIndexOverConstants, int]) -> Value:
    """Return part ``i`` of a compile-time value at these loop positions."""
    found: tuple[Value, ...] = v.value_at(places)
    return found[i]
