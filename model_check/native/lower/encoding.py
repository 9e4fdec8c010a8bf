"""Convert between the interpreter's values and the lanes of a shape."""

from __future__ import annotations

import itertools
from collections.abc import Iterator
from typing import Any

from ....spec.lang.errors import InternalError
from ...backends.codec import Codec, Value
from ...ir.sorts import NEVER, BagSort, BoolSort, RecordSort
from .adaptive_bounds import OutOfBounds
from .shapes import (
    BitSetShape,
    IntShape,
    MapShape,
    OptionShape,
    ProductShape,
    ScalarShape,
    SeqShape,
    SetSplitByClassShape,
    Shape,
    SortedListShape,
    UnionShape,
)

__all__ = ["all_values", "decode", "encode", "encode_element_words", "locate_element_in_bit_set"]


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
            for seat, x in zip(shape.lane_indices_by_class[which], inner, strict=True):
                lanes[seat] = x
            return lanes
        case SeqShape():
            if len(value) > shape.room:
                raise OutOfBounds("room", str(shape.place))
            lanes = [len(value)] + [0] * (len(shape.lanes) - 1)
            for i, x in enumerate(value):
                row, place = divmod(i, shape.codes_per_row)
                for k, word in enumerate(encode_element_words(shape, x, codec)):
                    lanes[1 + row * len(shape.word_widths) + k] |= (
                        word << place * shape.word_widths[k]
                    )
            return lanes
        case BitSetShape():
            lanes = [0] * len(shape.lanes)
            for x in value:
                lane, bit = locate_element_in_bit_set(shape, x)
                lanes[lane] |= 1 << bit
            return lanes
        case SortedListShape():
            if isinstance(shape.sort, BagSort):
                value = [x for x, copies in value for _ in range(copies)]
            if len(value) > shape.room:
                raise OutOfBounds("room", str(shape.place))
            codes = sorted((encode_element_words(shape, x, codec) for x in value), reverse=True)
            lanes = [word for code in codes for word in code]
            return lanes + [0] * (len(shape.lanes) - len(lanes))
        case SetSplitByClassShape():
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
            ends = shape.part_lane_offsets[1:]
            parts = tuple(
                decode(p, lanes[i:j], codec)
                for p, i, j in zip(shape.parts, shape.part_lane_offsets, ends, strict=False)
            )
            return (codec.tags[shape.sort], *parts) if isinstance(shape.sort, RecordSort) else parts
        case UnionShape():
            which = lanes[0]
            return decode(
                shape.records[which], [lanes[i] for i in shape.lane_indices_by_class[which]], codec
            )
        case SeqShape():
            elements = []
            for i in range(lanes[0]):
                row, place = divmod(i, shape.codes_per_row)
                columns = enumerate(shape.word_widths, 1 + row * len(shape.word_widths))
                elements.append(
                    decode_element_words(shape, [lanes[k] >> place * w for k, w in columns], codec)
                )
            return tuple(elements)
        case BitSetShape():
            return frozenset(
                [x for part in shape.parts for x in part.decode_elements_from_lanes(lanes)]
            )
        case SortedListShape():
            words = len(shape.lane_ranges_by_word)
            codes = (lanes[i : i + words] for i in range(0, len(lanes), words))
            elements = [decode_element_words(shape, code, codec) for code in codes if code[0]]
            if isinstance(shape.sort, BagSort):
                return frozenset((x, elements.count(x)) for x in elements)
            return frozenset(elements)
        case SetSplitByClassShape():
            pairs = zip(shape.part_lane_offsets, shape.part_lane_offsets[1:], strict=False)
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


def encode_element_words(
    holder: SeqShape | SortedListShape, value: Value, codec: Codec
) -> list[int]:
    """Return the words of an element's code."""
    code = [0] * len(holder.lane_ranges_by_word)
    if isinstance(holder, SortedListShape):
        code[0] = holder.occupied_bit
    given = encode(holder.of, value, codec)
    for lane, (word, offset), x in zip(holder.of.lanes, holder.lane_positions, given, strict=True):
        code[word] |= (x - lane.low) << offset
    return code


DECODED = 1_024


def decode_element_words(
    holder: SeqShape | SortedListShape, code: list[int], codec: Codec
) -> Value:
    """Return the element with this code."""
    known, key = holder.decode_cache, tuple(code)
    if key not in known:
        if len(known) >= DECODED:
            known.clear()
        lanes = [
            (code[word] >> offset & (1 << lane.width) - 1) + lane.low
            for lane, (word, offset) in zip(holder.of.lanes, holder.lane_positions, strict=True)
        ]
        known[key] = decode(holder.of, lanes, codec)
    return known[key]


def locate_element_in_bit_set(shape: BitSetShape, x: Value) -> tuple[int, int]:
    """Return the lane and the bit of an element in a bit set. **Errors** OutOfBounds."""
    for part in shape.parts:
        if x in part.index_by_element:
            return part.bit_position(part.index_by_element[x])
    for part in shape.parts:
        for place, value in iterate_int_components(part.element, x):
            if not place.low <= value <= place.high:
                raise OutOfBounds("low" if value < place.low else "high", str(place.place))
    raise InternalError(f"{x} has no place in {shape.sort}")


def iterate_int_components(shape: Shape, x: Value) -> Iterator[tuple[IntShape, int]]:
    """Yield the ints inside a value of an enumerable shape, each with its own shape."""
    match shape:
        case IntShape():
            yield shape, x
        case OptionShape() if x is not None:
            yield from iterate_int_components(shape.of, x)
        case ProductShape():
            given: Any = x[1:] if isinstance(shape.sort, RecordSort) and x is not None else x
            for part, v in zip(shape.parts, given, strict=False):
                yield from iterate_int_components(part, v)
        case BitSetShape() if x is not None:
            for v in x:
                yield from iterate_int_components(shape.parts[0].element, v)
        case _:
            pass


def all_values(shape: Shape, codec: Codec) -> Iterator[Value]:
    """Yield all values of an enumerable shape in order. The first part varies slowest."""
    match shape:
        case ScalarShape() if shape.sort is NEVER:
            yield 0  # a placeholder: the layout gives this sort one value, which is never stored
        case ScalarShape():
            yield from codec.all_values(shape.sort)
        case IntShape():
            yield from range(shape.low, shape.high + 1)
        case OptionShape():
            yield None
            yield from all_values(shape.of, codec)
        case ProductShape():
            head = (codec.tags[shape.sort],) if isinstance(shape.sort, RecordSort) else ()
            for parts in itertools.product(*(tuple(all_values(p, codec)) for p in shape.parts)):
                yield (*head, *parts)
        case BitSetShape():
            (part,) = shape.parts
            for bits in range(1 << len(part.domain)):
                yield frozenset(x for i, x in enumerate(part.domain) if bits >> i & 1)
        case _:
            raise InternalError(f"{shape.sort} has too many values to list")
