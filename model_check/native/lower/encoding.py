"""Convert between the interpreter's values and the lanes of a shape."""

from __future__ import annotations

import itertools
from collections.abc import Iterator
from typing import Any

from ....spec.lang.errors import InternalError
from ...backends.codec import Codec, Value
from ...ir.sorts import BagSort, BoolSort, RecordSort
from .bounds import OutOfBounds
from .shapes import (
    IntShape,
    ListShape,
    MapShape,
    OptionShape,
    ProductShape,
    ScalarShape,
    SeqShape,
    SetShape,
    Shape,
    SplitShape,
    UnionShape,
)

__all__ = ["all_values", "code_of", "decode", "encode", "seat_of"]


def encode(shape: Shape, value: Value, codec: Codec) -> list[int]:
    """Return the lanes of an interpreter value. **Errors** OutOfBounds."""
    match shape:
        case ScalarShape():
            return [int(value)]
        case IntShape():
            if not shape.low <= value <= shape.high:
                raise OutOfBounds("low" if value < shape.low else "high", str(shape.place))
            return [value]
        case OptionShape():
            if value is None:
                return [0] * len(shape.lanes)
            return [1, *encode(shape.of, value, codec)]
        case ProductShape():
            given = value[1:] if isinstance(shape.sort, RecordSort) else value
            pairs = zip(shape.parts, given, strict=True)
            return [x for part, v in pairs for x in encode(part, v, codec)]
        case UnionShape():
            tags = [codec.tags[r] for r in shape.sort.records]
            which = tags.index(value[0])
            lanes = [which] + [0] * (len(shape.lanes) - 1)
            inner = encode(shape.records[which], value, codec)
            for seat, x in zip(shape.seats[which], inner, strict=True):
                lanes[seat] = x
            return lanes
        case SeqShape():
            if len(value) > shape.room:
                raise OutOfBounds("room", str(shape.place))
            lanes = [len(value)] + [0] * (len(shape.lanes) - 1)
            for i, x in enumerate(value):
                row, place = divmod(i, shape.in_a_row)
                for k, word in enumerate(code_of(shape, x, codec)):
                    lanes[1 + row * len(shape.widths) + k] |= word << place * shape.widths[k]
            return lanes
        case SetShape():
            lanes = [0] * len(shape.lanes)
            for x in value:
                lane, bit = seat_of(shape, x)
                lanes[lane] |= 1 << bit
            return lanes
        case ListShape():
            if isinstance(shape.sort, BagSort):
                value = [x for x, copies in value for _ in range(copies)]
            if len(value) > shape.room:
                raise OutOfBounds("room", str(shape.place))
            codes = sorted((code_of(shape, x, codec) for x in value), reverse=True)
            lanes = [word for code in codes for word in code]
            return lanes + [0] * (len(shape.lanes) - len(lanes))
        case SplitShape():
            made = []
            for split in shape.parts:
                assert isinstance(split.sort.of, RecordSort)
                tag = codec.tags[split.sort.of]
                made += encode(split, frozenset(x for x in value if x[0] == tag), codec)
            return made
        case MapShape():
            return [x for v in value for x in encode(shape.of, v, codec)]


def decode(shape: Shape, lanes: list[int], codec: Codec) -> Value:
    """Return the interpreter value with these lanes."""
    match shape:
        case ScalarShape():
            return bool(lanes[0]) if isinstance(shape.sort, BoolSort) else lanes[0]
        case IntShape():
            return lanes[0]
        case OptionShape():
            return decode(shape.of, lanes[1:], codec) if lanes[0] else None
        case ProductShape():
            ends = shape.starts[1:]
            parts = tuple(
                decode(p, lanes[i:j], codec)
                for p, i, j in zip(shape.parts, shape.starts, ends, strict=False)
            )
            return (codec.tags[shape.sort], *parts) if isinstance(shape.sort, RecordSort) else parts
        case UnionShape():
            which = lanes[0]
            return decode(shape.records[which], [lanes[i] for i in shape.seats[which]], codec)
        case SeqShape():
            elements = []
            for i in range(lanes[0]):
                row, place = divmod(i, shape.in_a_row)
                columns = enumerate(shape.widths, 1 + row * len(shape.widths))
                elements.append(value_of(shape, [lanes[k] >> place * w for k, w in columns], codec))
            return tuple(elements)
        case SetShape():
            return frozenset([x for part in shape.parts for x in part.elements(lanes)])
        case ListShape():
            words = len(shape.groups)
            codes = (lanes[i : i + words] for i in range(0, len(lanes), words))
            elements = [value_of(shape, code, codec) for code in codes if code[0]]
            if isinstance(shape.sort, BagSort):
                return frozenset((x, elements.count(x)) for x in elements)
            return frozenset(elements)
        case SplitShape():
            pairs = zip(shape.starts, shape.starts[1:], strict=False)
            sets = (
                decode(split, lanes[i:j], codec)
                for split, (i, j) in zip(shape.parts, pairs, strict=False)
            )
            return frozenset(x for found in sets for x in found)
        case MapShape():
            width = len(shape.of.lanes)
            return tuple(
                decode(shape.of, lanes[i * width : (i + 1) * width], codec)
                for i in range(shape.keys)
            )


def code_of(holder: SeqShape | ListShape, value: Value, codec: Codec) -> list[int]:
    """Return the words of an element's code."""
    code = [0] * len(holder.groups)
    if isinstance(holder, ListShape):
        code[0] = holder.top
    given = encode(holder.of, value, codec)
    for lane, (word, offset), x in zip(holder.of.lanes, holder.seats, given, strict=True):
        code[word] |= (x - lane.low) << offset
    return code


DECODED = 1_024


def value_of(holder: SeqShape | ListShape, code: list[int], codec: Codec) -> Value:
    """Return the element with this code."""
    known, key = holder.decoded, tuple(code)
    if key not in known:
        if len(known) >= DECODED:
            known.clear()
        lanes = [
            (code[word] >> offset & (1 << lane.width) - 1) + lane.low
            for lane, (word, offset) in zip(holder.of.lanes, holder.seats, strict=True)
        ]
        known[key] = decode(holder.of, lanes, codec)
    return known[key]


def seat_of(shape: SetShape, x: Value) -> tuple[int, int]:
    """Return the lane and the bit of an element in a bit set. **Errors** OutOfBounds."""
    for part in shape.parts:
        if x in part.numbers:
            return part.seat(part.numbers[x])
    for part in shape.parts:
        for place, value in ints_in(part.element, x):
            if not place.low <= value <= place.high:
                raise OutOfBounds("low" if value < place.low else "high", str(place.place))
    raise InternalError(f"{x} has no place in {shape.sort}")


def ints_in(shape: Shape, x: Value) -> Iterator[tuple[IntShape, int]]:
    """Yield the ints inside a value of an enumerable shape, each with its own shape."""
    match shape:
        case IntShape():
            yield shape, x
        case OptionShape() if x is not None:
            yield from ints_in(shape.of, x)
        case ProductShape():
            given: Any = x[1:] if isinstance(shape.sort, RecordSort) and x is not None else x
            for part, v in zip(shape.parts, given, strict=False):
                yield from ints_in(part, v)
        case SetShape() if x is not None:
            for v in x:
                yield from ints_in(shape.parts[0].element, v)
        case _:
            pass


def all_values(shape: Shape, codec: Codec) -> Iterator[Value]:
    """Yield all values of an enumerable shape in order. The first part varies slowest."""
    match shape:
        case ScalarShape():
            yield from codec.values(shape.sort)
        case IntShape():
            yield from range(shape.low, shape.high + 1)
        case OptionShape():
            yield None
            yield from all_values(shape.of, codec)
        case ProductShape():
            head = (codec.tags[shape.sort],) if isinstance(shape.sort, RecordSort) else ()
            for parts in itertools.product(*(tuple(all_values(p, codec)) for p in shape.parts)):
                yield (*head, *parts)
        case SetShape():
            (part,) = shape.parts
            for bits in range(1 << len(part.domain)):
                yield frozenset(x for i, x in enumerate(part.domain) if bits >> i & 1)
        case _:
            raise InternalError(f"{shape.sort} has too many values to list")
