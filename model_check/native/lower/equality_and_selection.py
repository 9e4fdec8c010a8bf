"""Lower equality tests, conditional selection between two values, and map access."""

from __future__ import annotations

from functools import cache, partial

from ....spec.lang.errors import InternalError
from ...ir.sorts import (
    BOOL,
    BagSort,
    BoolSort,
    ElementSort,
    EnumSort,
    IntSort,
    MapSort,
    OptionSort,
    RecordSort,
    SeqSort,
    SetSort,
    SubsetSort,
    TupleSort,
    UnionSort,
    record_alternatives,
)
from . import terms as t
from .code_writer import FunctionWriter
from .coercion import coerce
from .packed_lists import select_lanes
from .shape_inference import add_record_classes, infer_shape, join_shapes
from .shapes import SeqShape
from .terms import FALSE, TRUE, Const, Term
from .value_access import (
    apply_to_static_values,
    entries_of_map,
    lookup_by_loop_positions,
    lower_record_class_test,
    narrow_to_record,
    option_presence_and_payload,
    record_or_tuple_parts,
    scalar_term,
    value_from_lanes,
)
from .values import MapValue, OptionalValue, ProductValue, RuntimeValue, StaticValue, Val

__all__ = [
    "lower_equality",
    "lower_map_key_index",
    "lower_map_lookup",
    "lower_map_update",
    "lower_value_selection",
]

FEW_ENTRIES = 16
"""In a map with at most this many entries, a key is compared with each."""


def lower_equality(f: FunctionWriter, a: Val, b: Val) -> Term:
    """Return the condition that two values are equal."""
    if a == b:
        return TRUE
    match a, b:
        case StaticValue(), StaticValue():
            return scalar_term(f, apply_to_static_values(f, BOOL, lambda x, y: bool(x == y), a, b))
        case _:
            pass
    sort = a.sort if not isinstance(a.sort, OptionSort) else b.sort
    if isinstance(a.sort, OptionSort) or isinstance(b.sort, OptionSort):
        return lower_option_equality(f, a, b)
    match sort:
        case BoolSort() | IntSort() | ElementSort() | SubsetSort() | EnumSort():
            return t.equal(scalar_term(f, a), scalar_term(f, b))
        case RecordSort() | UnionSort():
            return lower_record_equality(f, a, b)
        case TupleSort():
            return t.conjunction(
                map(partial(lower_equality, f), record_or_tuple_parts(a), record_or_tuple_parts(b))
            )
        case SeqSort():
            return lower_sequence_equality(f, a, b)
        case MapSort():
            return t.conjunction(
                map(partial(lower_equality, f), entries_of_map(f, a), entries_of_map(f, b))
            )
        case SetSort() | BagSort():
            shape = join_shapes(f, (infer_shape(f, a), infer_shape(f, b)))
            left, right = coerce(f, a, shape), coerce(f, b, shape)
            return t.conjunction(map(t.equal, left.lanes, right.lanes))
        case OptionSort():
            raise InternalError("an option of an option")


def lower_option_equality(f: FunctionWriter, a: Val, b: Val) -> Term:
    there, x = option_presence_and_payload(f, a)
    here, y = option_presence_and_payload(f, b)
    if x is None or y is None:
        return t.conjunction((t.negation(there), t.negation(here)))
    if isinstance(a, RuntimeValue) and isinstance(b, RuntimeValue) and a.shape == b.shape:
        return t.conjunction(map(t.equal, a.lanes, b.lanes))
    neither = t.conjunction((t.negation(there), t.negation(here)))
    return t.disjunction((neither, t.conjunction((there, here, lower_equality(f, x, y)))))


def lower_record_equality(f: FunctionWriter, a: Val, b: Val) -> Term:
    if isinstance(a, RuntimeValue) and isinstance(b, RuntimeValue) and a.shape == b.shape:
        return t.conjunction(map(t.equal, a.lanes, b.lanes))
    same = []
    for record in record_alternatives(a.sort):
        if record in record_alternatives(b.sort):
            is_it = t.conjunction(
                (lower_record_class_test(f, a, record), lower_record_class_test(f, b, record))
            )
            if is_it != FALSE:
                left, right = narrow_to_record(f, a, record), narrow_to_record(f, b, record)
                parts = map(
                    partial(lower_equality, f),
                    record_or_tuple_parts(left),
                    record_or_tuple_parts(right),
                )
                same.append(t.conjunction((is_it, *parts)))
    return t.disjunction(same)


def lower_sequence_equality(f: FunctionWriter, a: Val, b: Val) -> Term:
    of = join_shapes(f, (infer_shape(f, a), infer_shape(f, b)))
    assert isinstance(of, SeqShape)
    left, right = coerce(f, a, of), coerce(f, b, of)
    return t.conjunction(map(t.equal, left.lanes, right.lanes))


def lower_value_selection(f: FunctionWriter, test: Term, a: Val, b: Val) -> Val:
    """Return ``a`` if the test holds, else ``b``."""
    if test == TRUE or a == b:
        return a
    if test == FALSE:
        return b
    if isinstance(a.sort, OptionSort) or isinstance(b.sort, OptionSort):
        return lower_option_selection(f, test, a, b)
    if isinstance(a.sort, RecordSort | TupleSort) and isinstance(b.sort, type(a.sort)):
        if a.sort == b.sort and (isinstance(a, ProductValue) or isinstance(b, ProductValue)):
            parts = zip(record_or_tuple_parts(a), record_or_tuple_parts(b), strict=True)
            return ProductValue(
                a.sort, tuple(lower_value_selection(f, test, x, y) for x, y in parts)
            )
    if isinstance(a.sort, MapSort):
        pairs = zip(entries_of_map(f, a), entries_of_map(f, b), strict=True)
        return MapValue(a.sort, tuple(lower_value_selection(f, test, x, y) for x, y in pairs))
    shape = join_shapes(f, (infer_shape(f, a), infer_shape(f, b)))
    left = coerce(f, a, shape, test)
    right = coerce(f, b, shape, t.negation(test))
    return value_from_lanes(shape, select_lanes(f, test, left.lanes, right.lanes))


def lower_option_selection(f: FunctionWriter, test: Term, a: Val, b: Val) -> Val:
    if isinstance(a, RuntimeValue) and isinstance(b, RuntimeValue) and a.shape == b.shape:
        lanes = zip(a.lanes, b.lanes, strict=True)
        return RuntimeValue(a.shape, tuple(t.select(test, x, y) for x, y in lanes))
    there, x = option_presence_and_payload(f, a)
    here, y = option_presence_and_payload(f, b)
    sort = a.sort if isinstance(a.sort, OptionSort) else b.sort
    assert isinstance(sort, OptionSort)
    if x is None and y is None:
        return StaticValue(sort, (None,))
    of = y if x is None else x if y is None else lower_value_selection(f, test, x, y)
    assert of is not None
    return OptionalValue(
        OptionSort(add_record_classes(sort.of, of.sort)), t.select(test, there, here), of
    )


def lower_map_key_index(f: FunctionWriter, sort: MapSort, key: Val) -> Term:
    """Return the index of a key in a map."""
    if isinstance(key, StaticValue):
        numbers = [f.codec.key_index(sort.key, x) for x in key.table]
        return lookup_by_loop_positions(f, numbers, key.scans)
    if isinstance(sort.key, TupleSort):
        made: Term = Const(0)
        for s, x in zip(sort.key.items, record_or_tuple_parts(key), strict=True):
            made = t.add(t.multiply(made, Const(f.codec.sort_size(s))), scalar_term(f, x))
        return made
    return scalar_term(f, key)


def lower_map_lookup(f: FunctionWriter, m: Val, number: Term) -> Val:
    """Return the entry of a map at an index."""
    entries = entries_of_map(f, m)
    if isinstance(number, Const):
        return entries[number.value]
    number = f.assign_to_local_if_large(number, 1)
    if (shifted := _try_map_lookup_by_shift(f, entries, number)) is not None:
        return shifted
    if (
        len(entries) > FEW_ENTRIES
        and (seated := _try_map_lookup_by_offset_table(f, entries, number)) is not None
    ):
        return seated
    made = entries[-1]
    for i in range(len(entries) - 2, -1, -1):
        made = lower_value_selection(f, t.equal(number, Const(i)), entries[i], made)
        if i % 32 == 31:  # Python's parser allows at most 200 nested brackets
            made = f.assign_large_parts_to_locals(made)
    return made


def _try_map_lookup_by_shift(
    f: FunctionWriter, entries: tuple[Val, ...], number: Term
) -> Val | None:
    """Read an entry with one shift, if all entries are evenly spaced in one word."""
    rows = [x for x in entries if isinstance(x, RuntimeValue)]
    if len(rows) < max(3, len(entries)) or any(x.shape != rows[0].shape for x in rows):
        return None
    seats: list[tuple[Term, int]] = []
    for column in zip(*(x.lanes for x in rows), strict=True):
        match column[:2]:
            case t.Bits(word, start, width), t.Bits(_, second) if second > start:
                apart = second - start
                if any(x != t.Bits(word, start + i * apart, width) for i, x in enumerate(column)):
                    return None
                seats.append((column[0], apart))
            case _ if len(set(column)) == 1:
                seats.append((column[0], 0))
            case _:
                return None

    used: dict[Term, int] = {}  # masked, so that property memoisation sees which bits are read
    for lane in (x for row in rows for x in row.lanes if isinstance(x, t.Bits)):
        used[lane.word] = used.get(lane.word, 0) | lane.mask

    @cache
    def shift_word(word: Term, apart: int) -> t.Name:
        bits = t.bitwise_and(word, Const(used[word]))
        return f.assign_to_local(t.shift_right(bits, t.multiply(number, Const(apart))))

    lanes = (
        t.Bits(shift_word(x.word, apart), x.offset, x.width)
        if isinstance(x, t.Bits) and apart
        else x
        for x, apart in seats
    )
    return RuntimeValue(rows[0].shape, tuple(lanes))


def _try_map_lookup_by_offset_table(
    f: FunctionWriter, entries: tuple[Val, ...], number: Term
) -> Val | None:
    """Read an entry through a table of bit offsets, if all entries are bit fields of words."""
    rows = [x for x in entries if isinstance(x, RuntimeValue)]
    if len(rows) < len(entries) or any(x.shape != rows[0].shape for x in rows):
        return None
    shape = rows[0].shape
    columns = []
    for k, lane in enumerate(shape.lanes):
        stored = (t.subtract(x.lanes[k], Const(lane.low)) for x in rows)
        columns.append([x for x in stored if isinstance(x, t.Bits) and x.width == lane.width])
        if lane.width and len(columns[-1]) < len(rows):
            return None
    lanes: list[Term] = []
    for lane, column in zip(shape.lanes, columns, strict=True):
        if not lane.width:
            lanes.append(Const(lane.low))
            continue
        used: dict[Term, int] = {}
        for x in column:
            used[x.word] = used.get(x.word, 0) | x.mask
        starts = {word: 64 * i for i, word in enumerate(used)}
        table = f.program.intern_table(tuple(starts[x.word] + x.offset for x in column))
        seat = f.assign_to_local(t.table_lookup_term(table, number))
        found: Term = Const(0)
        for word, mask in used.items():
            here = t.equal(t.bitwise_and(seat, Const(-64)), Const(starts[word]))
            found = t.bitwise_or(found, t.select(here, t.bitwise_and(word, Const(mask)), Const(0)))
        moved = f.assign_to_local(t.shift_right(found, t.bitwise_and(seat, Const(63))))
        lanes.append(t.add(t.Bits(moved, 0, lane.width), Const(lane.low)))
    return RuntimeValue(shape, tuple(lanes))


def lower_map_update(f: FunctionWriter, m: Val, number: Term, v: Val) -> Val:
    """Return the map with one entry replaced."""
    entries = list(entries_of_map(f, m))
    assert isinstance(m.sort, MapSort)
    if isinstance(number, Const):
        entries[number.value] = v
    else:
        number = f.assign_to_local_if_large(number, 1)
        v = f.assign_large_parts_to_locals(v)
        for i, old in enumerate(entries):
            entries[i] = lower_value_selection(f, t.equal(number, Const(i)), v, old)
    return MapValue(m.sort, tuple(entries))
