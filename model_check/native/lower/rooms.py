"""Infer shapes that are large enough for intermediate values."""

from __future__ import annotations

from collections.abc import Iterable
from functools import partial

from ...ir.sorts import (
    IntSort,
    OptionSort,
    RecordSort,
    SeqSort,
    SetSort,
    Sort,
    TupleSort,
    UnionSort,
    records_of,
)
from .parts import unlaned
from .shapes import (
    IntShape,
    ListShape,
    MapShape,
    OptionShape,
    ProductShape,
    SeqShape,
    SetShape,
    Shape,
    SplitShape,
    UnionShape,
)
from .terms import Const
from .values import Computed, Display, Entries, Known, Optional, Product, Val
from .write import Writer

__all__ = ["changing", "joined", "natural", "nothing", "shape_of"]


def shape_of(f: Writer, v: Val) -> Shape:
    """Return a shape that is large enough for a value."""
    match v:
        case Computed():
            return v.shape
        case Product():
            if isinstance(v.sort, RecordSort):
                return f.layout.record_shape(v.sort)
            return ProductShape(v.sort, tuple(map(partial(shape_of, f), v.parts)))
        case Optional():
            return OptionShape(v.sort, shape_of(f, v.of))
        case Entries():
            return MapShape(v.sort, len(v.entries), joined(f, map(partial(shape_of, f), v.entries)))
        case Display():
            if isinstance(v.sort, SeqSort):
                if not v.items:
                    return SeqShape(v.sort, natural(f, v.sort.of), 0)
                of = joined(f, map(partial(shape_of, f), v.items))
                return SeqShape(v.sort, of, len(v.items))
            return natural(f, v.sort)
        case Known():
            return shape_of_known(f, v)


def shape_of_known(f: Writer, v: Known) -> Shape:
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
                return SeqShape(v.sort, natural(f, v.sort.of), room)
            return SeqShape(v.sort, shape_of_known(f, Known(v.sort.of, items)), room)
        case TupleSort():
            columns = zip(*v.table, strict=True)
            parts = tuple(
                shape_of_known(f, Known(s, tuple(c)))
                for s, c in zip(v.sort.items, columns, strict=True)
            )
            return ProductShape(v.sort, parts)
        case _:
            return natural(f, v.sort)


def natural(f: Writer, sort: Sort) -> Shape:
    """Return the shape of intermediate values of a sort."""
    return f.layout.shape(sort, f.layout.bounds.place_of("temporary", sort))


def changing(f: Writer, sort: Sort) -> Shape:
    """Return the shape of a local that a loop changes. Its range is not known at compile time, so
    it has its own bounds, which are widened like those of a field."""
    return f.layout.shape(sort, f.layout.bounds.place_of("local", sort))


def nothing(f: Writer, sort: Sort) -> Val:
    """Return a placeholder for a value behind a check that always fails."""
    shape = natural(f, sort)
    return unlaned(shape, (Const(0),) * len(shape.lanes))


def joined(f: Writer, shapes: Iterable[Shape]) -> Shape:
    """Return a shape that is large enough for the values of all these shapes."""
    first, *rest = shapes
    for other in rest:
        first = joined_two(f, first, other)
    return first


def joined_two(f: Writer, a: Shape, b: Shape) -> Shape:
    if a == b:
        return a
    match a, b:
        case IntShape(), IntShape():
            return IntShape(min(a.low, b.low), max(a.high, b.high))
        case OptionShape(), OptionShape():
            of = joined_two(f, a.of, b.of)
            return OptionShape(OptionSort(of.sort), of)
        case SeqShape(), SeqShape():
            return SeqShape(a.sort, joined_two(f, a.of, b.of), max(a.room, b.room))
        case ProductShape(sort=TupleSort()), ProductShape():
            parts = tuple(map(partial(joined_two, f), a.parts, b.parts))
            return ProductShape(a.sort, parts)
        case ListShape(), ListShape() if a.of == b.of:
            return ListShape(a.sort, a.of, max(a.room, b.room), a.place)
        case SplitShape(), SplitShape() if a.sort == b.sort:
            both_ = map(partial(joined_two, f), a.parts, b.parts)
            split = tuple(p for p in both_ if isinstance(p, SetShape | ListShape))
            return SplitShape(a.sort, split)
        case (
            (SetShape() | ListShape() | SplitShape()),
            (SetShape() | ListShape() | SplitShape()),
        ):
            if isinstance(a.sort.of, RecordSort | UnionSort) and a.sort != b.sort:
                classes = (*records_of(a.sort.of), *records_of(b.sort.of))
                return natural(f, SetSort(UnionSort(tuple(dict.fromkeys(classes)))))
        case MapShape(), MapShape():
            return MapShape(a.sort, a.keys, joined_two(f, a.of, b.of))
        case ((ProductShape() | UnionShape()), (ProductShape() | UnionShape())):
            records = dict.fromkeys((*records_of(a.sort), *records_of(b.sort)))
            return natural(f, UnionSort(tuple(records)))
        case _:
            pass
    return natural(f, a.sort)
