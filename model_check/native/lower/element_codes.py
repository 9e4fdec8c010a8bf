"""Element codes: the lanes of an element concatenated, as sequences and lists store it.

A code is one word, or several for a wide element. Codes are ordered lexicographically.
"""

from __future__ import annotations

from collections.abc import Sequence

from . import terms as t
from .code_writer import FunctionWriter
from .shapes import SeqShape, SortedListShape
from .terms import Const, Term
from .value_access import slice_bits, value_from_lanes
from .values import RuntimeValue, Val

__all__ = [
    "Code",
    "code_from_lanes",
    "code_less_term",
    "codes_equal_term",
    "decode_element",
    "encode_element",
    "max_code",
    "min_code",
    "select_code_or_zeros",
    "split_code_into_lanes",
    "split_list_into_slot_codes",
]

Code = tuple[Term, ...]
Holder = SeqShape | SortedListShape


def code_from_lanes(holder: Holder, lanes: Sequence[Term]) -> Code:
    """Return the code of an element whose lanes are given in stored form, counted from 0."""
    words = [
        t.concatenate_bit_fields((lanes[i], holder.lane_positions[i][1]) for i in g)
        for g in holder.lane_ranges_by_word
    ]
    if isinstance(holder, SortedListShape):
        words[0] = t.bitwise_or(Const(holder.occupied_bit), words[0])
    return tuple(words)


def split_code_into_lanes(holder: Holder, code: Code) -> tuple[Term, ...]:
    """Return an element's lanes in stored form. Bits above the code are ignored."""
    return tuple(
        slice_bits(code[word], offset, lane.width)
        for lane, (word, offset) in zip(holder.of.lanes, holder.lane_positions, strict=True)
    )


def encode_element(holder: Holder, v: RuntimeValue) -> Code:
    """Return the code of an element."""
    pairs = zip(v.lanes, v.shape.lanes, strict=True)
    return code_from_lanes(holder, [t.subtract(x, Const(lane.low)) for x, lane in pairs])


def decode_element(holder: Holder, code: Code) -> Val:
    """Return the element with this code."""
    pairs = zip(split_code_into_lanes(holder, code), holder.of.lanes, strict=True)
    return value_from_lanes(holder.of, tuple(t.add(x, Const(lane.low)) for x, lane in pairs))


def split_list_into_slot_codes(shape: SortedListShape, lanes: tuple[Term, ...]) -> list[Code]:
    """Return the codes in all slots of a list. A slot is occupied if its first word is not 0."""
    words = len(shape.lane_ranges_by_word)
    return [lanes[i : i + words] for i in range(0, len(lanes), words)]


def select_code_or_zeros(condition: Term, code: Code) -> Code:
    """Return the code if the condition holds, else zeros."""
    return tuple(t.select(condition, x, Const(0)) for x in code)


def codes_equal_term(a: Code, b: Code) -> Term:
    return t.conjunction(map(t.equal, a, b))


def code_less_term(a: Code, b: Code) -> Term:
    first = t.less(a[0], b[0])
    return (
        first if len(a) == 1 else t.select(t.equal(a[0], b[0]), code_less_term(a[1:], b[1:]), first)
    )


def max_code(f: FunctionWriter, a: Code, b: Code) -> Code:
    return (t.maximum(a[0], b[0]),) if len(a) == 1 else _select_code(f, code_less_term(b, a), a, b)


def min_code(f: FunctionWriter, a: Code, b: Code) -> Code:
    return (t.minimum(a[0], b[0]),) if len(a) == 1 else _select_code(f, code_less_term(a, b), a, b)


def _select_code(f: FunctionWriter, test: Term, a: Code, b: Code) -> Code:
    test = f.assign_to_local_if_large(test)
    return tuple(t.select(test, x, y) for x, y in zip(a, b, strict=True))
