"""Lower calls of helpers that are not inlined, with a memo table for each.

One function is generated for each helper and combination of argument shapes. Arguments are packed
into words. The function returns the address of its result's words, or a negative error code. That
address is in the helper's direct-mapped memo table, after a copy of the whole arguments, so a call
that finds its arguments there computes nothing.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from functools import partial

from ...ir import nodes as n
from ...ir.sorts import INT, BagSort, MapSort, SeqSort, SetSort
from . import terms as t
from .code_writer import GeneratedFunction, assemble_function
from .coercion import coerce, coerce_to_inferred_shape
from .shapes import WORD_BITS, IntShape, Shape
from .state_function import StateFunctionWriter
from .terms import Const, Name, Term
from .value_access import slice_bits, value_from_lanes
from .values import RuntimeValue, StaticValue, Val

__all__ = ["lower_helper_call"]

TABLE_WORDS = 1 << 14
"""The maximum size of a helper's memo table."""
FEW = 4
"""A constant collection with more elements gets its own specialised function."""

Given = StaticValue | Shape
"""What is known about an argument when a helper is specialised."""


def lower_helper_call(
    f: StateFunctionWriter, e: n.Call, blank: Callable[[], StateFunctionWriter]
) -> Val:
    """Write a call of a helper that reads no state, and return its value. ``blank`` creates the
    writer for a new function."""
    arguments = [_lower_argument(f, x) for x in e.args]
    given = tuple(x if isinstance(x, StaticValue) else x.shape for x in arguments)
    write = partial(_generate_memoised_helper, blank, f.layout.spec.function(e.function), given)
    helper = f.program.get_or_generate_helper(e.function, write, f.static, given)
    assert helper.result is not None
    words = _pack_values(x for x in arguments if isinstance(x, RuntimeValue))
    f.span, at = e.span, f.fresh_name("p")
    f.add_line(f"{at.text} = {helper.name}({', '.join(map(t.to_source, words))}, tmp)")
    with f.if_block(t.less(at, Const(0))):
        f.add_line(f"return {at.text}")
    names, (value,) = _unpack_values(f, [helper.result])
    for i, name in enumerate(names):
        f.add_line(f"{name.text} = ld(tmp, {at.text} + {i})")
    return value


def _lower_argument(f: StateFunctionWriter, e: n.Expr) -> StaticValue | RuntimeValue:
    v = f.lower_expression(e)
    if isinstance(v, StaticValue) and v.is_constant:
        many = isinstance(v.sort, SetSort | BagSort | SeqSort | MapSort) and len(v.value) > FEW
        if many or f.static.free_variables_if_static(e) == frozenset():
            return v
        if v.sort == INT and v.value >= 0:  # so that a few functions serve all cases of a loop
            return coerce(f, v, IntShape(0, (1 << v.value.bit_length()) - 1 | 3))
    return coerce_to_inferred_shape(f, v)


def _generate_memoised_helper(
    blank: Callable[[], StateFunctionWriter], helper: n.Function, given: Sequence[Given]
) -> GeneratedFunction:
    f = blank()
    keys, values = _unpack_values(f, [x for x in given if not isinstance(x, StaticValue)])
    pairs = zip(helper.parameters, given, strict=True)
    f.env = {name: x if isinstance(x, StaticValue) else values.pop(0) for (name, _), x in pairs}
    (only,) = helper.body
    assert isinstance(only, n.Return)
    assert only.value is not None
    result = coerce_to_inferred_shape(f, f.lower_expression(only.value))
    f.span = helper.span
    f.write_range_checks(result)
    # Arguments are stored inverted, so that none equals an empty entry.
    entry = [*(f"~{x.text}" for x in keys), *map(t.to_source, _pack_values([result]))]
    for i, word in enumerate(entry):
        f.add_line(f"sto(tmp, p + {i}, {word})")
    computing, f.lines = f.lines, []
    bits = max(1, (TABLE_WORDS // len(entry)).bit_length() - 1)
    for i, x in enumerate(keys):
        f.add_line(f"h = wmul({'h ^ lshr(h, 32) ^ ' * (i > 0)}{x.text}, -7046029254386353131)")
    table = f.program.allocate_scratch(len(entry) << bits)
    f.add_line(f"p = {table} + {len(entry)} * lshr(h, {64 - bits})")
    for i, x in enumerate(keys):
        f.add_line(f"d = {'d | ' * (i > 0)}ld(tmp, p + {i}) ^ ~{x.text}")
    f.lines += ["if d:", computing, f"return p + {len(keys)}"]
    parameters = ", ".join([*(x.text for x in keys), "tmp"])
    return assemble_function(
        f"helper_{len(f.program.helpers)}", parameters, f.lines, result=result.shape
    )


def _assign_lanes_to_words(shapes: Iterable[Shape]) -> list[tuple[int, int]]:
    """Return the word and the bit offset of each lane."""
    made, word, used = [], 0, 0
    for lane in (lane for shape in shapes for lane in shape.lanes):
        if used + lane.width > WORD_BITS:
            word, used = word + 1, 0
        made.append((word, used))
        used += lane.width
    return made


def _pack_values(given: Iterable[RuntimeValue]) -> list[Term]:
    values = list(given)
    lanes = (pair for v in values for pair in zip(v.lanes, v.shape.lanes, strict=True))
    words: dict[int, list[tuple[Term, int]]] = {0: []}
    for (x, lane), (word, at) in zip(
        lanes, _assign_lanes_to_words(v.shape for v in values), strict=True
    ):
        words.setdefault(word, []).append((t.subtract(x, Const(lane.low)), at))
    return [t.concatenate_bit_fields(parts) for parts in words.values()]


def _unpack_values(f: StateFunctionWriter, shapes: Sequence[Shape]) -> tuple[list[Name], list[Val]]:
    """Return fresh locals for the words of packed values, and the values in terms of them."""
    seats = _assign_lanes_to_words(shapes)
    names = [f.fresh_name("q") for _ in range(seats[-1][0] + 1 if seats else 1)]
    left, values = iter(seats), []
    for shape in shapes:
        pairs = zip(shape.lanes, left, strict=False)
        lanes = (t.add(slice_bits(names[k], at, x.width), Const(x.low)) for x, (k, at) in pairs)
        values.append(value_from_lanes(shape, tuple(lanes)))
    return names, values
