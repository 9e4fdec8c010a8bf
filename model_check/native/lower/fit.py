"""Coerce values to the lanes of a shape, and add, remove and look up the elements of sets and bags.

If a value exceeds a bound of the shape, the generated function returns the number of that bound.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator

from ....spec.lang.errors import InternalError
from ...ir.sorts import BagSort, RecordSort, SetSort, Sort, UnionSort, records_of
from . import terms as t
from .bounds import OutOfBounds
from .codes import Code, codes_in, is_below, is_same, larger, only_if, packed, smaller
from .encoding import encode
from .parts import (
    as_record,
    entries_of,
    glued,
    interval_of,
    is_record,
    looked_up,
    option_of,
    parts_of,
    pieces_of,
    term_of,
)
from .rooms import shape_of
from .rounds import Carried, each_element, most_elements, written_out
from .scratch import Area, is_long
from .sequences import item_at, of_codes
from .shapes import (
    IntShape,
    ListShape,
    MapShape,
    OptionShape,
    ProductShape,
    ScalarShape,
    SeqShape,
    SetPart,
    SetShape,
    Shape,
    SplitShape,
    UnionShape,
    cardinality,
)
from .terms import FALSE, TRUE, Const, Term
from .values import Computed, Display, Known, Val
from .write import Writer

__all__ = [
    "empty",
    "fit",
    "gathered",
    "growing",
    "in_lanes",
    "in_sequence",
    "is_member",
    "list_code",
    "with_element",
    "without_element",
]

FEW = 4
"""Up to this many elements are copied between collections without a loop."""


def fit(f: Writer, v: Val, shape: Shape, when: Term = TRUE) -> Computed:
    """Convert a value to the lanes of a shape. If ``when`` holds, the generated code stops at any
    bound that the value exceeds. If it does not, the result is meaningless."""
    match v:
        case Computed() if v.shape == shape:
            return v
        case Known():
            return fitted_known(f, v, shape, when)
        case _:
            pass
    match shape:
        case ScalarShape():
            return Computed(shape, (term_of(f, v),))
        case IntShape():
            return fitted_int(f, v, shape, when)
        case OptionShape():
            return fitted_option(f, v, shape, when)
        case ProductShape():
            parts = parts_of(
                as_record(f, v, shape.sort) if isinstance(shape.sort, RecordSort) else v
            )
            lanes = (
                x
                for part, p in zip(parts, shape.parts, strict=True)
                for x in fit(f, part, p, when).lanes
            )
            return Computed(shape, tuple(lanes))
        case UnionShape():
            return fitted_union(f, v, shape, when)
        case SeqShape():
            return fitted_sequence(f, v, shape, when)
        case SetShape() | ListShape() | SplitShape():
            return fitted_collection(f, v, shape, when)
        case MapShape():
            entries = (fit(f, x, shape.of, when).lanes for x in entries_of(f, v))
            return Computed(shape, tuple(x for lanes in entries for x in lanes))


def empty(shape: Shape) -> Computed:
    return Computed(shape, (Const(0),) * len(shape.lanes))


def fitted_known(f: Writer, v: Known, shape: Shape, when: Term) -> Computed:
    columns = zip(*rows_of_known(f, v, shape, when), strict=True)
    return Computed(shape, tuple(looked_up(f, column, v.scans) for column in columns))


def rows_of_known(f: Writer, v: Known, shape: Shape, when: Term) -> list[list[int]]:
    """Return the lanes of each value in a table. The generated code stops at one that does not
    fit."""
    f.program.spend(entries=len(v.table) * len(shape.lanes))
    zeros = [0] * len(shape.lanes)
    rows = dict.fromkeys(v.table, zeros)
    broken: dict[object, tuple[str, str]] = {}
    for x in rows:
        try:
            rows[x] = encode(shape, x, f.codec)
        except OutOfBounds as error:
            broken[x] = error.which, error.place
        except (ValueError, InternalError):
            pass  # a record of another class, which is never used
    for bound in dict.fromkeys(broken.values()):
        kept = looked_up(f, [int(broken.get(x) != bound) for x in v.table], v.scans)
        f.need_bound(*bound, kept, when)
    return [rows[x] for x in v.table]


def fitted_int(f: Writer, v: Val, shape: IntShape, when: Term) -> Computed:
    low, high = interval_of(v)
    term = term_of(f, v)
    if low < shape.low:
        if shape.place is None:
            raise InternalError("an int outside its interval")
        term = f.named(term)
        f.need_bound("low", shape.place, t.less_equal(Const(shape.low), term), when)
    if high > shape.high:
        if shape.place is None:
            raise InternalError("an int outside its interval")
        term = f.named(term)
        f.need_bound("high", shape.place, t.less_equal(term, Const(shape.high)), when)
    return Computed(shape, (term,))


def fitted_option(f: Writer, v: Val, shape: OptionShape, when: Term) -> Computed:
    present, of = option_of(f, v)
    if of is None:
        return Computed(shape, (Const(0),) * len(shape.lanes))
    inner = fit(f, of, shape.of, t.both((when, present)))
    lanes = only_if(present, inner.lanes)
    return Computed(shape, (present, *lanes))


def fitted_union(f: Writer, v: Val, shape: UnionShape, when: Term) -> Computed:
    records = [r for r in shape.sort.records if is_record(f, v, r) != FALSE]
    lanes: list[Term] = [Const(0)] * len(shape.lanes)
    for record in reversed(records):
        is_it = is_record(f, v, record)
        number = [r.sort for r in shape.records].index(record)
        product = shape.records[number]
        inner = fit(f, as_record(f, v, record), product, t.both((when, is_it)))
        mine: list[Term] = [Const(0)] * len(shape.lanes)
        mine[0] = Const(number)
        for seat, x in zip(shape.seats[number], inner.lanes, strict=True):
            mine[seat] = x
        last = record == records[-1]
        lanes = mine if last else [t.select(is_it, x, y) for x, y in zip(mine, lanes, strict=True)]
    return Computed(shape, tuple(lanes))


def in_sequence(f: Writer, v: Val) -> Computed:
    """Convert a sequence to lanes."""
    made = fit(f, v, shape_of(f, v))
    assert isinstance(made.shape, SeqShape)
    return made


def fitted_sequence(f: Writer, v: Val, shape: SeqShape, when: Term) -> Computed:
    if isinstance(v, Display):
        if len(v.items) > shape.room:
            f.need_bound("room", shape.place, FALSE, when)
            return empty(shape)
        codes = [packed(shape, fit(f, x, shape.of, when)) for x in v.items]
        return of_codes(shape, Const(len(codes)), codes)
    assert isinstance(v, Computed)
    assert isinstance(v.shape, SeqShape)
    length, *rows = v.lanes
    if v.shape.room > shape.room:
        length = f.named(length)
        f.need_bound("room", shape.place, t.less_equal(length, Const(shape.room)), when)
    if v.shape.of == shape.of:
        return _resized(shape, (length, *rows))
    old = Computed(v.shape, tuple(map(f.named, (length, *rows))))
    codes = []
    for i in range(min(shape.room, v.shape.room)):
        there = t.less(Const(i), old.lanes[0])
        item = fit(f, item_at(f, old, Const(i)), shape.of, t.both((when, there)))
        codes.append(only_if(there, packed(shape, item)))
    return of_codes(shape, old.lanes[0], codes)


def _resized(shape: Shape, lanes: tuple[Term, ...]) -> Computed:
    return Computed(shape, (*lanes, *empty(shape).lanes)[: len(shape.lanes)])


def fitted_collection(
    f: Writer, v: Val, shape: SetShape | ListShape | SplitShape, when: Term
) -> Computed:
    if isinstance(v, Display):
        made = empty(shape)
        for x in v.items:
            made = with_element(f, made, x, when)
        return made
    assert isinstance(v, Computed)
    given = dict(pieces_of(v))
    match v.shape, shape:
        case _, SplitShape(parts=parts):
            return glued(shape, [fit(f, given.get(p.sort.of, empty(p)), p, when) for p in parts])
        case SetShape(parts=(old,)), SetShape(parts=(new,)) if old.domain == new.domain:
            return Computed(shape, v.lanes)
        case ListShape(of=of, room=more), ListShape(of=same, room=room, place=place) if of == same:
            if more > room:
                f.need_bound("room", place, t.equal(v.lanes[len(shape.lanes)], Const(0)), when)
            return _resized(shape, v.lanes)
        case SplitShape(), _ if shape.sort.of in given:
            return fit(f, given[shape.sort.of], shape, when)
        case _:
            return gathered(f, empty(shape), v, when=when)


def gathered(
    f: Writer,
    start: Computed,
    source: Computed,
    wanted: Callable[[Val], Term] = lambda _: TRUE,
    when: Term = TRUE,
) -> Computed:
    """Add the ``wanted`` elements of ``source`` to the set or bag ``start``, if ``when`` holds."""
    in_bits = isinstance(start.shape, SetShape) and not f.program.compact
    if in_bits or most_elements(source) <= FEW or f.needed is not None:
        source = Computed(source.shape, tuple(map(f.named, source.lanes)))
        for x, there in written_out(f, source, copies=True):
            f.program.spend(1)
            start = with_element(f, start, x, t.both((when, there, wanted(x))))
        return start
    made, add = growing(f, start)
    with f.when(when):
        each_element(f, source, lambda x: add(x, wanted(x)), copies=True)
    return made


def growing(f: Writer, start: Computed) -> tuple[Computed, Callable[[Val, Term], None]]:
    """Return a set or bag as it is after a loop, and a function that conditionally adds an element
    inside the loop."""
    shape = start.shape
    if not (isinstance(shape, ListShape) and is_long(start.lanes)):
        made = Carried(f, start)
        return made.value, lambda x, when: made.write(with_element(f, made.read(), x, when))
    area = Area(f, len(start.lanes), spare=len(shape.groups))
    area.fill(start.lanes)

    def add(x: Val, when: Term) -> None:
        if when != FALSE:
            with f.when(when):
                code = packed(shape, fit(f, x, shape.of))
                fitted = area.insert(code, once=isinstance(shape.sort, SetSort))
                f.need_bound("room", shape.place, fitted)

    return Computed(shape, area.lanes), add


def in_lanes(f: Writer, v: Val) -> Computed:
    """Convert a value to the lanes of a shape that is large enough for it."""
    return fit(f, v, shape_of(f, v))


def with_element(f: Writer, collection: Computed, x: Val, when: Term = TRUE) -> Computed:
    """Return the set with an element added, or the bag with one more copy, if ``when`` holds."""
    shape = collection.shape
    if when == FALSE:
        return collection
    if isinstance(shape, SplitShape):
        made = []
        for record, piece in pieces_of(collection):
            is_it, element = belonging(f, x, record)
            here = t.both((when, is_it))
            grown = piece if here == FALSE else with_element(f, piece, element, here)
            made.append(grown)
        return glued(shape, made)
    if isinstance(shape, ListShape):
        return list_with(f, collection, shape, x, when)
    assert isinstance(shape, SetShape)
    lanes = list(collection.lanes)
    for part, is_it, element in cases_of(f, shape, x):
        condition = t.both((when, is_it))
        if not isinstance(element, Known):
            for which, place, ok in broken_bounds(f, part.element, element):
                f.need_bound(which, place, ok, condition)
        elif not all(y in part.numbers for y in element.table):
            rows_of_known(f, element, part.element, condition)
        masks, _ = masks_for(f, part, element, condition)
        for lane, mask in masks:
            lanes[lane] = t.bor(lanes[lane], t.select(condition, mask, Const(0)))
    return Computed(shape, tuple(lanes))


def list_with(f: Writer, old: Computed, shape: ListShape, x: Val, when: Term) -> Computed:
    code = packed(shape, fit(f, x, shape.of, when))
    codes = codes_in(shape, old.lanes)
    if isinstance(shape.sort, SetSort):
        code = tuple(map(f.named, code))
        when = t.both((when, *(t.negation(is_same(here, code)) for here in codes)))
    new = tuple(map(f.assigned, only_if(when, code)))
    lanes: list[Term] = []
    for i, here in enumerate(codes):
        lanes += larger(f, here, smaller(f, new, codes[i - 1]) if i else new)
    fits = t.either((t.equal(codes[-1][0], Const(0)), t.equal(new[0], Const(0))))
    f.need_bound("room", shape.place, fits)
    return Computed(shape, tuple(map(f.named, lanes)))


def without_element(f: Writer, collection: Computed, x: Val) -> Computed:
    """Return the set without an element, or the bag with one copy fewer."""
    shape = collection.shape
    if isinstance(shape, SplitShape):
        made = []
        for record, piece in pieces_of(collection):
            is_it, element = belonging(f, x, record)
            if is_it != FALSE:
                less = without_element(f, piece, element)
                pairs = zip(less.lanes, piece.lanes, strict=True)
                made.append(Computed(piece.shape, tuple(t.select(is_it, y, z) for y, z in pairs)))
            else:
                made.append(piece)
        return glued(shape, made)
    if isinstance(shape, ListShape):
        return list_without(f, collection, shape, x)
    assert isinstance(shape, SetShape)
    lanes = list(collection.lanes)
    for part, is_it, element in cases_of(f, shape, x):
        masks, _ = masks_for(f, part, element, is_it)
        for lane, mask in masks:
            gone = t.select(is_it, mask, Const(0))
            whole = f.named(lanes[lane], 4)
            lanes[lane] = t.subtract(whole, t.band(whole, gone))
    return Computed(shape, tuple(lanes))


def list_without(f: Writer, old: Computed, shape: ListShape, x: Val) -> Computed:
    code, placed = list_code(f, shape, x)
    codes = codes_in(shape, old.lanes)
    there = t.both((placed, t.either(is_same(here, code) for here in codes)))
    if isinstance(shape.sort, BagSort):
        f.need(there)
        there = TRUE
    absent = t.negation(f.named(there))
    lanes: list[Term] = []
    for here, below in zip(codes, (*codes[1:], only_if(FALSE, code)), strict=True):
        kept = t.either((is_below(code, here), absent))
        lanes += [t.select(kept, y, z) for y, z in zip(here, below, strict=True)]
    return Computed(shape, tuple(map(f.named, lanes)))


def is_member(f: Writer, collection: Computed, x: Val) -> Term:
    """Return the condition that an element is in a set or bag."""
    shape = collection.shape
    if isinstance(shape, SplitShape):
        found = []
        for record, piece in pieces_of(collection):
            is_it, element = belonging(f, x, record)
            if is_it != FALSE:
                found.append(t.both((is_it, is_member(f, piece, element))))
        return t.either(found)
    if isinstance(shape, ListShape):
        code, placed = list_code(f, shape, x)
        codes = codes_in(shape, collection.lanes)
        return t.both((placed, t.either(is_same(here, code) for here in codes)))
    assert isinstance(shape, SetShape)
    answers = []
    for part, is_it, element in cases_of(f, shape, x):
        masks, _ = masks_for(f, part, element, is_it)
        inside = []
        for lane, mask in masks:
            word = collection.lanes[lane]
            inside.append(t.nonzero(t.band(word, mask)))
        answers.append(t.both((is_it, t.either(inside))))
    return t.either(answers)


def list_code(f: Writer, shape: ListShape, x: Val) -> tuple[Code, Term]:
    """Return an element's code in a list, and the condition that it has one and so can be a
    member."""
    belongs: Term = TRUE
    if isinstance(x.sort, RecordSort | UnionSort) and isinstance(
        shape.sort.of, RecordSort | UnionSort
    ):
        others = (r for r in records_of(x.sort) if r not in records_of(shape.sort.of))
        belongs = t.negation(t.either(is_record(f, x, r) for r in others))
        if belongs == FALSE:
            return (Const(0),) * len(shape.groups), FALSE
    inner, placed = f.tried(lambda: fit(f, x, shape.of))
    return tuple(map(f.named, packed(shape, inner))), t.both((belongs, placed))


def cases_of(f: Writer, shape: SetShape, x: Val) -> list[tuple[SetPart, Term, Val]]:
    """Return each part that an element may belong to, with the condition that it does and the
    narrowed element."""
    if len(shape.parts) == 1 and not isinstance(shape.parts[0].element.sort, RecordSort):
        return [(shape.parts[0], TRUE, x)]
    found = []
    for part in shape.parts:
        record = part.element.sort
        assert isinstance(record, RecordSort)
        if record in records_of(x.sort):
            is_it = is_record(f, x, record)
            if is_it != FALSE:
                found.append((part, is_it, as_record(f, x, record)))
    return found


def belonging(f: Writer, x: Val, record: Sort) -> tuple[Term, Val]:
    """Return the condition that an element is of a record class, and the element narrowed to it."""
    assert isinstance(record, RecordSort)
    if record not in records_of(x.sort):
        return FALSE, x
    is_it = is_record(f, x, record)
    return is_it, x if is_it == FALSE else as_record(f, x, record)


def masks_for(f: Writer, part: SetPart, x: Val, when: Term) -> tuple[list[tuple[int, Term]], Term]:
    """Return an element's bit as a mask for each lane that may hold it, and the condition that it
    has a bit at all."""
    if isinstance(x, Known):
        rows = []
        for value in x.table:
            known_number = part.numbers.get(value)
            rows.append(None if known_number is None else part.seat(known_number))
        masks: list[tuple[int, Term]] = []
        for lane in range(part.first, part.first + len(part.sizes)):
            table = [1 << r[1] if r is not None and r[0] == lane else 0 for r in rows]
            if any(table):
                masks.append((lane, looked_up(f, table, x.scans)))
        return masks, looked_up(f, [int(r is not None) for r in rows], x.scans)
    number, placed = number_of(f, part.element, x)
    if placed == FALSE:
        return [], FALSE
    number = f.named(number)
    if len(part.sizes) == 1:
        one = t.shift_left(Const(1), number)
        return [(part.first, one if placed == TRUE else t.select(placed, one, Const(0)))], placed
    masks = []
    for k, size in enumerate(part.sizes):
        start = sum(part.sizes[:k])
        inside = t.both(
            (placed, t.less_equal(Const(start), number), t.less(number, Const(start + size)))
        )
        if inside != FALSE:
            one = t.shift_left(Const(1), t.subtract(number, Const(start)))
            masks.append((part.first + k, t.select(inside, one, Const(0))))
    return masks, placed


def number_of(f: Writer, shape: Shape, v: Val) -> tuple[Term, Term]:
    """Return a value's index among all values of a shape, and the condition that it is one of
    them."""
    match shape:
        case ScalarShape():
            return term_of(f, v), TRUE
        case IntShape():
            low, high = interval_of(v)
            term = f.named(term_of(f, v))
            inside = []
            if low < shape.low:
                inside.append(t.less_equal(Const(shape.low), term))
            if high > shape.high:
                inside.append(t.less_equal(term, Const(shape.high)))
            return t.subtract(term, Const(shape.low)), t.both(inside)
        case OptionShape():
            present, of = option_of(f, v)
            if of is None:
                return Const(0), TRUE
            number, placed = number_of(f, shape.of, of)
            return (
                t.select(present, t.add(number, Const(1)), Const(0)),
                t.either((t.negation(present), placed)),
            )
        case ProductShape():
            if isinstance(shape.sort, RecordSort):
                v = as_record(f, v, shape.sort)
            made: Term = Const(0)
            places = []
            for part, x in zip(shape.parts, parts_of(v), strict=True):
                size = cardinality(part)
                assert size is not None
                number, placed = number_of(f, part, x)
                made = t.add(t.multiply(made, Const(size)), number)
                places.append(placed)
            return made, t.both(places)
        case SetShape():
            return fit(f, v, shape).lanes[0], TRUE
        case _:
            pass
    raise InternalError(f"{shape.sort} cannot be numbered")


def broken_bounds(f: Writer, shape: Shape, x: Val) -> Iterator[tuple[str, str | None, Term]]:
    """Yield the bounds that an element must satisfy to have a bit in a set."""
    match shape:
        case IntShape():
            low, high = interval_of(x)
            term = term_of(f, x)
            if low < shape.low:
                yield "low", shape.place, t.less_equal(Const(shape.low), term)
            if high > shape.high:
                yield "high", shape.place, t.less_equal(term, Const(shape.high))
        case OptionShape():
            present, of = option_of(f, x)
            if of is not None:
                for which, place, term in broken_bounds(f, shape.of, of):
                    yield which, place, t.either((t.negation(present), term))
        case ProductShape():
            if isinstance(shape.sort, RecordSort):
                x = as_record(f, x, shape.sort)
            for part, y in zip(shape.parts, parts_of(x), strict=True):
                yield from broken_bounds(f, part, y)
        case _:
            pass
