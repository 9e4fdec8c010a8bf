"""Infer shapes that are large enough for intermediate values."""

from __future__ import annotations

from collections.abc import Iterable
from functools import partial

from ...ir.sorts import (
    NEVER,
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
    common_sort,
    is_subsort,
    record_alternatives,
)
from .code_writer import FunctionWriter
from .shapes import (
    BitSetShape,
    IntShape,
    MapShape,
    OptionShape,
    ProductShape,
    SeqShape,
    SetSplitByClassShape,
    Shape,
    SortedListShape,
    UnionShape,
)
from .terms import Const
from .value_access import value_from_lanes
from .values import (
    CollectionLiteral,
    MapValue,
    OptionalValue,
    ProductValue,
    RuntimeValue,
    StaticValue,
    Val,
)

__all__ = [
    "infer_shape",
    "join_shapes",
    "add_record_classes",
    "loop_carried_shape",
    "shape_for_temporary",
    "unreachable_placeholder",
]


def infer_shape(f: FunctionWriter, v: Val) -> Shape:
    """Return a shape that is large enough for a value. Its sort has exactly the record classes
    that it can hold, which may be fewer than the value's sort has."""
    match v:
        case RuntimeValue():
            return v.shape
        case ProductValue():
            if isinstance(v.sort, RecordSort):
                return f.layout.shape_for_record(v.sort)
            return _tuple_shape(map(partial(infer_shape, f), v.parts))
        case OptionalValue():
            of = infer_shape(f, v.of)
            return OptionShape(OptionSort(of.sort), of)
        case MapValue():
            return MapShape(
                v.sort, len(v.entries), join_shapes(f, map(partial(infer_shape, f), v.entries))
            )
        case CollectionLiteral():
            if isinstance(v.sort, SeqSort):
                if not v.items:
                    return SeqShape(v.sort, shape_for_temporary(f, v.sort.of), 0)
                of = join_shapes(f, map(partial(infer_shape, f), v.items))
                return SeqShape(SeqSort(of.sort), of, len(v.items))
            return shape_for_temporary(f, v.sort)
        case StaticValue():
            return infer_static_shape(f, v)


def infer_static_shape(f: FunctionWriter, v: StaticValue) -> Shape:
    match v.sort:
        case IntSort():
            return IntShape(min(0, *v.table), max(0, *v.table))
        case OptionSort() if v.sort.of == IntSort():
            found = [x for x in v.table if x is not None]
            return OptionShape(v.sort, IntShape(min(0, 0, *found), max(0, 0, *found)))
        case SeqSort():
            items = tuple(x for row in v.table for x in row)
            room = max(len(row) for row in v.table)
            if not items:
                return SeqShape(v.sort, shape_for_temporary(f, v.sort.of), room)
            return SeqShape(v.sort, infer_static_shape(f, StaticValue(v.sort.of, items)), room)
        case TupleSort():
            columns = zip(*v.table, strict=True)
            parts = tuple(
                infer_static_shape(f, StaticValue(s, tuple(c)))
                for s, c in zip(v.sort.items, columns, strict=True)
            )
            return ProductShape(v.sort, parts)
        case _:
            return shape_for_temporary(f, v.sort)


def shape_for_temporary(f: FunctionWriter, sort: Sort) -> Shape:
    """Return the shape of intermediate values of a sort."""
    return f.layout.shape_for_sort(sort, f.layout.bounds.intermediate_bound_name("temporary", sort))


def loop_carried_shape(f: FunctionWriter, sort: Sort) -> Shape:
    """Return the shape of a local that a loop changes. Its range is not known at compile time, so
    it has its own bounds, which are widened like those of a field."""
    return f.layout.shape_for_sort(sort, f.layout.bounds.intermediate_bound_name("local", sort))


def unreachable_placeholder(f: FunctionWriter, sort: Sort) -> Val:
    """Return a placeholder for a value behind a check that always fails."""
    shape = shape_for_temporary(f, sort)
    return value_from_lanes(shape, (Const(0),) * len(shape.lanes))


def join_shapes(f: FunctionWriter, shapes: Iterable[Shape]) -> Shape:
    """Return a shape that is large enough for the values of all these shapes."""
    first, *rest = shapes
    for other in rest:
        first = join_two_shapes(f, first, other)
    return first


def join_two_shapes(f: FunctionWriter, a: Shape, b: Shape) -> Shape:
    if a == b or b.sort is NEVER:
        return a
    if a.sort is NEVER:
        return b
    match a, b:
        case IntShape(), IntShape():
            return IntShape(min(a.low, b.low), max(a.high, b.high))
        case OptionShape(), OptionShape():
            of = join_two_shapes(f, a.of, b.of)
            return OptionShape(OptionSort(of.sort), of)
        case SeqShape(), SeqShape():
            of = join_two_shapes(f, a.of, b.of)
            return SeqShape(SeqSort(of.sort), of, max(a.room, b.room))
        case ProductShape(sort=TupleSort()), ProductShape():
            return _tuple_shape(map(partial(join_two_shapes, f), a.parts, b.parts))
        case SortedListShape(), SortedListShape() if a.of == b.of:
            return SortedListShape(a.sort, a.of, max(a.room, b.room), a.place)
        case SortedListShape(sort=BagSort()), SortedListShape():
            return shape_for_temporary(f, BagSort(add_record_classes(a.of.sort, b.of.sort)))
        case SetSplitByClassShape(), SetSplitByClassShape() if a.sort == b.sort:
            both_ = map(partial(join_two_shapes, f), a.parts, b.parts)
            split = tuple(p for p in both_ if isinstance(p, BitSetShape | SortedListShape))
            return SetSplitByClassShape(a.sort, split)
        case (
            (BitSetShape() | SortedListShape() | SetSplitByClassShape()),
            (BitSetShape() | SortedListShape() | SetSplitByClassShape()),
        ):
            if isinstance(a.sort.of, RecordSort | UnionSort) and a.sort != b.sort:
                classes = (*record_alternatives(a.sort.of), *record_alternatives(b.sort.of))
                return shape_for_temporary(f, SetSort(UnionSort(tuple(dict.fromkeys(classes)))))
        case MapShape(), MapShape():
            of = join_two_shapes(f, a.of, b.of)
            return MapShape(MapSort(a.sort.key, of.sort), a.keys, of)
        case ((ProductShape() | UnionShape()), (ProductShape() | UnionShape())):
            records = dict.fromkeys((*record_alternatives(a.sort), *record_alternatives(b.sort)))
            return shape_for_temporary(f, UnionSort(tuple(records)))
        case _:
            pass
    return shape_for_temporary(f, add_record_classes(a.sort, b.sort))


def add_record_classes(a: Sort, b: Sort) -> Sort:
    """Return ``a`` with the record classes of ``b`` added, at any depth."""
    return a if is_subsort(b, a) else common_sort(a, b) or a


def _tuple_shape(given: Iterable[Shape]) -> ProductShape:
    parts = tuple(given)
    return ProductShape(TupleSort(tuple(x.sort for x in parts)), parts)
