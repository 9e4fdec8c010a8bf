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
    records_of,
)
from . import terms as t
from .fit import fit
from .parts import (
    as_record,
    entries_of,
    is_record,
    looked_up,
    option_of,
    parts_of,
    tabulated,
    term_of,
    unlaned,
)
from .rooms import joined, shape_of
from .shapes import SeqShape
from .terms import FALSE, TRUE, Const, Term
from .values import Computed, Entries, Known, Optional, Product, Val
from .write import Writer

__all__ = ["are_equal", "chosen", "entry_at", "key_number", "replaced"]

FEW_ENTRIES = 16
"""In a map with at most this many entries, a key is compared with each."""


def are_equal(f: Writer, a: Val, b: Val) -> Term:
    """Return the condition that two values are equal."""
    if a == b:
        return TRUE
    match a, b:
        case Known(), Known():
            return term_of(f, tabulated(f, BOOL, lambda x, y: bool(x == y), a, b))
        case _:
            pass
    sort = a.sort if not isinstance(a.sort, OptionSort) else b.sort
    if isinstance(a.sort, OptionSort) or isinstance(b.sort, OptionSort):
        return equal_options(f, a, b)
    match sort:
        case BoolSort() | IntSort() | ElementSort() | SubsetSort() | EnumSort():
            return t.equal(term_of(f, a), term_of(f, b))
        case RecordSort() | UnionSort():
            return equal_records(f, a, b)
        case TupleSort():
            return t.both(map(partial(are_equal, f), parts_of(a), parts_of(b)))
        case SeqSort():
            return equal_sequences(f, a, b)
        case MapSort():
            return t.both(map(partial(are_equal, f), entries_of(f, a), entries_of(f, b)))
        case SetSort() | BagSort():
            shape = joined(f, (shape_of(f, a), shape_of(f, b)))
            left, right = fit(f, a, shape), fit(f, b, shape)
            return t.both(map(t.equal, left.lanes, right.lanes))
        case OptionSort():
            raise InternalError("an option of an option")


def equal_options(f: Writer, a: Val, b: Val) -> Term:
    there, x = option_of(f, a)
    here, y = option_of(f, b)
    if x is None or y is None:
        return t.both((t.negation(there), t.negation(here)))
    if isinstance(a, Computed) and isinstance(b, Computed) and a.shape == b.shape:
        return t.both(map(t.equal, a.lanes, b.lanes))
    neither = t.both((t.negation(there), t.negation(here)))
    return t.either((neither, t.both((there, here, are_equal(f, x, y)))))


def equal_records(f: Writer, a: Val, b: Val) -> Term:
    if isinstance(a, Computed) and isinstance(b, Computed) and a.shape == b.shape:
        return t.both(map(t.equal, a.lanes, b.lanes))
    same = []
    for record in records_of(a.sort):
        if record in records_of(b.sort):
            is_it = t.both((is_record(f, a, record), is_record(f, b, record)))
            if is_it != FALSE:
                left, right = as_record(f, a, record), as_record(f, b, record)
                parts = map(partial(are_equal, f), parts_of(left), parts_of(right))
                same.append(t.both((is_it, *parts)))
    return t.either(same)


def equal_sequences(f: Writer, a: Val, b: Val) -> Term:
    of = joined(f, (shape_of(f, a), shape_of(f, b)))
    assert isinstance(of, SeqShape)
    left, right = fit(f, a, of), fit(f, b, of)
    return t.both(map(t.equal, left.lanes, right.lanes))


def chosen(f: Writer, test: Term, a: Val, b: Val) -> Val:
    """Return ``a`` if the test holds, else ``b``."""
    if test == TRUE or a == b:
        return a
    if test == FALSE:
        return b
    if isinstance(a.sort, OptionSort) or isinstance(b.sort, OptionSort):
        return chosen_option(f, test, a, b)
    if isinstance(a.sort, RecordSort | TupleSort) and isinstance(b.sort, type(a.sort)):
        if a.sort == b.sort and (isinstance(a, Product) or isinstance(b, Product)):
            parts = zip(parts_of(a), parts_of(b), strict=True)
            return Product(a.sort, tuple(chosen(f, test, x, y) for x, y in parts))
    if isinstance(a.sort, MapSort):
        pairs = zip(entries_of(f, a), entries_of(f, b), strict=True)
        return Entries(a.sort, tuple(chosen(f, test, x, y) for x, y in pairs))
    shape = joined(f, (shape_of(f, a), shape_of(f, b)))
    left = fit(f, a, shape, test)
    right = fit(f, b, shape, t.negation(test))
    lanes = zip(left.lanes, right.lanes, strict=True)
    return unlaned(shape, tuple(t.select(test, x, y) for x, y in lanes))


def chosen_option(f: Writer, test: Term, a: Val, b: Val) -> Val:
    if isinstance(a, Computed) and isinstance(b, Computed) and a.shape == b.shape:
        lanes = zip(a.lanes, b.lanes, strict=True)
        return Computed(a.shape, tuple(t.select(test, x, y) for x, y in lanes))
    there, x = option_of(f, a)
    here, y = option_of(f, b)
    sort = a.sort if isinstance(a.sort, OptionSort) else b.sort
    assert isinstance(sort, OptionSort)
    if x is None and y is None:
        return Known(sort, (None,))
    of = y if x is None else x if y is None else chosen(f, test, x, y)
    assert of is not None
    return Optional(sort, t.select(test, there, here), of)


def key_number(f: Writer, sort: MapSort, key: Val) -> Term:
    """Return the index of a key in a map."""
    if isinstance(key, Known):
        numbers = [f.codec.key_number(sort.key, x) for x in key.table]
        return looked_up(f, numbers, key.scans)
    if isinstance(sort.key, TupleSort):
        made: Term = Const(0)
        for s, x in zip(sort.key.items, parts_of(key), strict=True):
            made = t.add(t.multiply(made, Const(f.codec.size(s))), term_of(f, x))
        return made
    return term_of(f, key)


def entry_at(f: Writer, m: Val, number: Term) -> Val:
    """Return the entry of a map at an index."""
    entries = entries_of(f, m)
    if isinstance(number, Const):
        return entries[number.value]
    number = f.named(number, 1)
    if (shifted := _shifted_to(f, entries, number)) is not None:
        return shifted
    if len(entries) > FEW_ENTRIES and (seated := _seated_at(f, entries, number)) is not None:
        return seated
    made = entries[-1]
    for i in range(len(entries) - 2, -1, -1):
        made = chosen(f, t.equal(number, Const(i)), entries[i], made)
        if i % 32 == 31:  # Python's parser allows at most 200 nested brackets
            made = f.named_value(made)
    return made


def _shifted_to(f: Writer, entries: tuple[Val, ...], number: Term) -> Val | None:
    """Read an entry with one shift, if all entries are evenly spaced in one word."""
    rows = [x for x in entries if isinstance(x, Computed)]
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
    def moved(word: Term, apart: int) -> t.Name:
        bits = t.band(word, Const(used[word]))
        return f.assigned(t.shift_right(bits, t.multiply(number, Const(apart))))

    lanes = (
        t.Bits(moved(x.word, apart), x.offset, x.width) if isinstance(x, t.Bits) and apart else x
        for x, apart in seats
    )
    return Computed(rows[0].shape, tuple(lanes))


def _seated_at(f: Writer, entries: tuple[Val, ...], number: Term) -> Val | None:
    """Read an entry through a table of bit offsets, if all entries are bit fields of words."""
    rows = [x for x in entries if isinstance(x, Computed)]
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
        table = f.program.table(tuple(starts[x.word] + x.offset for x in column))
        seat = f.assigned(t.index(table, number))
        found: Term = Const(0)
        for word, mask in used.items():
            here = t.equal(t.band(seat, Const(-64)), Const(starts[word]))
            found = t.bor(found, t.select(here, t.band(word, Const(mask)), Const(0)))
        moved = f.assigned(t.shift_right(found, t.band(seat, Const(63))))
        lanes.append(t.add(t.Bits(moved, 0, lane.width), Const(lane.low)))
    return Computed(shape, tuple(lanes))


def replaced(f: Writer, m: Val, number: Term, v: Val) -> Val:
    """Return the map with one entry replaced."""
    entries = list(entries_of(f, m))
    assert isinstance(m.sort, MapSort)
    if isinstance(number, Const):
        entries[number.value] = v
    else:
        number = f.named(number, 1)
        v = f.named_value(v)
        for i, old in enumerate(entries):
            entries[i] = chosen(f, t.equal(number, Const(i)), v, old)
    return Entries(m.sort, tuple(entries))
