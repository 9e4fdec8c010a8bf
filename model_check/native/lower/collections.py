"""Lower the operations on sets, bags and sequences: membership, size, set algebra and slicing."""

from __future__ import annotations

from dataclasses import replace

from ....spec.lang.errors import InternalError
from ...ir import nodes as n
from ...ir.sorts import BOOL, INT, BagSort, ElementSort, SeqSort, SetSort, Sort, SubsetSort
from . import terms as t
from .choice import are_equal
from .codes import codes_in, is_same
from .encoding import encode
from .fit import (
    empty,
    fit,
    gathered,
    in_lanes,
    in_sequence,
    is_member,
    list_code,
    with_element,
    without_element,
)
from .function import Function
from .parts import (
    glued,
    integer,
    interval_of,
    is_record,
    looked_up,
    pieces_of,
    tabulated,
    term_of,
)
from .rooms import joined, natural, nothing, shape_of
from .rounds import most_elements
from .scratch import is_long, is_part
from .sequences import cut_out, followed_by, item_at
from .shapes import (
    IntShape,
    ListShape,
    OptionShape,
    ProductShape,
    ScalarShape,
    SeqShape,
    SetShape,
    Shape,
    SplitShape,
)
from .terms import FALSE, Const, Term
from .values import Computed, Display, Known, Val

__all__ = [
    "concatenated",
    "count_of",
    "element_at",
    "is_in",
    "is_within",
    "members_of",
    "of_sets",
    "only",
    "size_of",
    "sliced",
]


def is_in(f: Function, collection: Val, x: Val) -> Term:
    match collection:
        case Display():
            return t.either(are_equal(f, x, y) for y in collection.items)
        case Known():
            return is_in_known(f, collection, x)
        case Computed(SetShape() | ListShape() | SplitShape()):
            return is_member(f, collection, x)
        case Computed(SeqShape() as shape):
            found = []
            for i in range(shape.room):
                there = t.less(Const(i), collection.lanes[0])
                found.append(t.both((there, are_equal(f, item_at(f, collection, Const(i)), x))))
            return t.either(found)
        case Computed(ScalarShape(sort=SubsetSort())):
            return is_member(f, members_of(f, collection), x)
        case _:
            pass
    raise InternalError(f"{collection.sort} is no collection")


def is_in_known(f: Function, collection: Known, x: Val) -> Term:
    """Return the condition that a value is in a collection known at compile time."""
    element: Sort
    match collection.sort:
        case SubsetSort():
            members = f.codec.members(collection.sort)
            rows = tuple(frozenset(members[i]) for i in collection.table)
            element = collection.sort.of
        case BagSort():
            rows = tuple(frozenset(y for y, _ in row) for row in collection.table)
            element = collection.sort.of
        case SetSort() | SeqSort():
            rows = tuple(frozenset(row) for row in collection.table)
            element = collection.sort.of
        case _:
            raise InternalError(f"{collection.sort} is no collection")
    if isinstance(x, Known):
        sets = Known(SetSort(element), rows, collection.scans)
        return term_of(f, tabulated(f, BOOL, lambda s, y: y in s, sets, x))
    if isinstance(element, ElementSort) and f.codec.size(element) < 63:
        masks = looked_up(f, [sum(1 << i for i in row) for row in rows], collection.scans)
        return t.band(t.shift_right(masks, term_of(f, x)), Const(1))
    if element == INT and collection.constant:
        return _in_runs(f.named(term_of(f, x)), *interval_of(x), rows[0])
    found = []
    for y in dict.fromkeys(y for row in rows for y in row):
        here = looked_up(f, [int(y in row) for row in rows], collection.scans)
        found.append(t.both((here, are_equal(f, x, Known(element, (y,))))))
    return t.either(found)


def _in_runs(x: Term, low: int, high: int, numbers: frozenset[int]) -> Term:
    """Return the condition that an int is among ``numbers``, with two comparisons for each run of
    consecutive ones."""
    some = {y for y in numbers if low <= y <= high}
    firsts, lasts = (map(Const, sorted(y for y in some if y + k not in some)) for k in (-1, 1))
    return t.either(
        t.equal(x, a) if a == b else t.both((t.less_equal(a, x), t.less_equal(x, b)))
        for a, b in zip(firsts, lasts, strict=True)
    )


def members_of(f: Function, subset: Val) -> Computed:
    """Return the members of a subset that is known only at run time."""
    assert isinstance(subset.sort, SubsetSort)
    shape = natural(f, SetSort(subset.sort.of))
    if isinstance(shape, ListShape):  # of a very large sort
        shape = replace(shape, room=max(1, *map(len, f.codec.members(subset.sort))))
    rows = (encode(shape, frozenset(m), f.codec) for m in f.codec.members(subset.sort))
    tables = map(f.program.table, zip(*rows, strict=True))
    return Computed(shape, tuple(t.index(x, term_of(f, subset)) for x in tables))


def only(f: Function, e: n.Of) -> Val:
    """Lower the selection of the elements of one record class."""
    collection = in_lanes(f, f.value(e.collection))
    assert isinstance(e.sort, SetSort)
    match collection.shape:
        case SetShape() | SplitShape():
            return dict(pieces_of(collection)).get(e.record) or nothing(f, e.sort)
        case ListShape(sort=SetSort()):
            return collection
        case ListShape():
            start = empty(natural(f, e.sort))
            return gathered(f, start, collection, lambda x: is_record(f, x, e.record))
        case _:
            pass
    raise InternalError(f"{collection.sort} is no set")


def count_of(f: Function, e: n.Count) -> Val:
    bag = in_lanes(f, f.value(e.bag))
    assert isinstance(bag.shape, ListShape)
    code, placed = list_code(f, bag.shape, f.value(e.element))
    placed = f.named(placed)
    total: Term = Const(0)
    for here in codes_in(bag.shape, bag.lanes):
        total = f.named(t.add(total, t.both((placed, is_same(here, code)))), 100)
    return integer(f, total, 0, bag.shape.room)


def of_sets(f: Function, e: n.UnionOf | n.Intersect | n.Minus) -> Val:
    left, right = f.value(e.left), f.value(e.right)
    if isinstance(left, Computed) and isinstance(right, Display) and left.sort == e.sort:
        if isinstance(e, n.UnionOf):
            for x in right.items:
                left = with_element(f, left, x)
            return left
        if isinstance(e, n.Minus):
            for x in right.items:
                left = without_element(f, left, x)
            return left
    shape = joined(f, (shape_of(f, left), shape_of(f, right)))
    if isinstance(left, Computed) and isinstance(left.shape, SetShape) and left.sort == shape.sort:
        shape = left.shape
    a, b = fit(f, left, shape), fit(f, right, shape)
    if isinstance(shape, SplitShape):
        pairs = zip(pieces_of(a), pieces_of(b), strict=True)
        return glued(shape, [combined(f, e, x, y) for (_, x), (_, y) in pairs])
    return combined(f, e, a, b)


def combined(
    f: Function, e: n.UnionOf | n.Intersect | n.Minus, a: Computed, b: Computed
) -> Computed:
    """Lower a union, intersection or difference of sets of one class and shape."""
    shape = a.shape
    if isinstance(shape, ListShape):
        if isinstance(e, n.UnionOf):
            return gathered(f, a, b)
        if isinstance(e, n.Intersect):
            return gathered(f, empty(shape), a, lambda x: is_member(f, b, x))
        return gathered(f, empty(shape), a, lambda x: t.negation(is_member(f, b, x)))
    lanes: list[Term] = []
    for one, other in zip(a.lanes, b.lanes, strict=True):
        match e:
            case n.UnionOf():
                lanes.append(t.bor(one, other))
            case n.Intersect():
                lanes.append(t.band(one, other))
            case n.Minus():
                whole = f.named(one, 4)
                lanes.append(t.subtract(whole, t.band(whole, other)))
    return Computed(shape, tuple(lanes))


def is_within(f: Function, e: n.Within) -> Term:
    left, right = f.value(e.left), f.value(e.right)
    if isinstance(left, Display):
        return t.both(is_in(f, right, x) for x in left.items)
    shape = joined(f, (shape_of(f, left), shape_of(f, right)))
    a, b = fit(f, left, shape), fit(f, right, shape)
    conditions = []
    for (_, x), (_, y) in zip(pieces_of(a), pieces_of(b), strict=True):
        if isinstance(x.shape, ListShape) and is_long(x.lanes):
            conditions.append(is_part(f, x.lanes, y.lanes, len(x.shape.groups)))
        elif isinstance(x.shape, ListShape):
            for code in codes_in(x.shape, x.lanes):
                same = t.either(is_same(code, here) for here in codes_in(x.shape, y.lanes))
                conditions.append(t.either((t.negation(t.nonzero(code[0])), same)))
        else:
            conditions += map(t.equal, map(t.band, x.lanes, y.lanes), x.lanes)
    return t.both(conditions)


def size_of(f: Function, e: n.Size) -> Val:
    match e.of:
        case n.Range():
            low, high = f.value(e.of.low), f.value(e.of.high)
            (a, _), (_, d) = interval_of(low), interval_of(high)
            length = t.subtract(term_of(f, high), term_of(f, low))
            return integer(f, t.maximum(Const(0), length), 0, max(0, d - a))
        case _:
            pass
    v = f.value(e.of)
    if isinstance(v.sort, SubsetSort):
        v = members_of(f, v)
    if isinstance(v.sort, SeqSort):
        if isinstance(v, Display):
            return Known(INT, (len(v.items),))
        made = in_sequence(f, v)
        assert isinstance(made.shape, SeqShape)
        return integer(f, made.lanes[0], 0, made.shape.room)
    total: Term = Const(0)
    whole = in_lanes(f, v)
    for _, piece in pieces_of(whole):
        if isinstance(piece.shape, ListShape):
            counts = [t.nonzero(code[0]) for code in codes_in(piece.shape, piece.lanes)]
        else:
            counts = [t.popcount(lane) for lane in piece.lanes]
        for count in counts:
            total = f.named(t.add(total, count), 100)
    return integer(f, total, 0, most_elements(whole))


def element_at(f: Function, e: n.At) -> Val:
    v, i = f.value(e.of), f.value(e.index)
    low, _ = interval_of(i)
    if isinstance(v, Display) and isinstance(i, Known) and i.constant:
        if not 0 <= i.value < len(v.items):
            f.need(FALSE)
            return nothing(f, e.sort)
        return v.items[i.value]
    sequence = in_sequence(f, v)
    if isinstance(e.of, n.Field | n.Var | n.Get):
        sequence = Computed(sequence.shape, tuple(map(f.named, sequence.lanes)))
    assert isinstance(sequence.shape, SeqShape)
    index = f.named(term_of(f, i))
    inside = [t.less(index, sequence.lanes[0])]
    if low < 0:
        inside.append(t.less_equal(Const(0), index))
    f.need(t.both(inside))
    if isinstance(index, Const) and not 0 <= index.value < sequence.shape.room:
        return nothing(f, e.sort)
    return item_at(f, sequence, index)


def sliced(f: Function, e: n.Slice) -> Val:
    v = in_sequence(f, f.value(e.of))
    v = Computed(v.shape, tuple(map(f.named, v.lanes)))
    length = v.lanes[0]
    bounds: list[Term] = []
    for bound, default in ((e.low, Const(0)), (e.high, length)):
        if bound is None:
            bounds.append(default)
            continue
        x = f.value(bound)
        term = f.named(term_of(f, x))
        if interval_of(x)[0] < 0:
            f.need(t.less_equal(Const(0), term))
            term = t.maximum(Const(0), term)  # it is a shift distance even if the result is unused
        bounds.append(t.minimum(term, length))
    low, high = bounds
    return cut_out(f, v, t.minimum(low, high) if e.low is not None else low, high)


def concatenated(f: Function, a: Val, b: Val, sort: SeqSort, place: str | None) -> Val:
    """Lower the concatenation of two sequences. The result has the capacity of both together."""
    if isinstance(a, Display) and isinstance(b, Display):
        return Display(sort, (*a.items, *b.items))
    left, right = shape_of(f, a), shape_of(f, b)
    assert isinstance(left, SeqShape)
    assert isinstance(right, SeqShape)
    of = joined(f, (left.of, right.of))
    for kept in (left, right):  # prefer a field's element shape, to avoid repacking
        if kept.room and kept.of.sort == of.sort and _is_placed(kept.of):
            of = kept.of
            break
    x = fit(f, a, SeqShape(sort, of, left.room))
    y = fit(f, b, SeqShape(sort, of, right.room))
    return followed_by(f, x, y, SeqShape(sort, of, left.room + right.room))


def _is_placed(shape: Shape) -> bool:
    """Test whether all ints in a shape have bounds that can be widened."""
    match shape:
        case IntShape():
            return shape.place is not None
        case SeqShape():
            return shape.place is not None and _is_placed(shape.of)
        case OptionShape():
            return _is_placed(shape.of)
        case ProductShape():
            return all(map(_is_placed, shape.parts))
        case _:
            return True
