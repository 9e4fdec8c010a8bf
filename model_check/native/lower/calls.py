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
from .fit import fit, in_lanes
from .function import Function
from .parts import slice_bits, unlaned
from .shapes import WORD_BITS, IntShape, Shape
from .terms import Const, Name, Term
from .values import Computed, Known, Val
from .write import Written, written

__all__ = ["called"]

TABLE_WORDS = 1 << 14
"""The maximum size of a helper's memo table."""
FEW = 4
"""A constant collection with more elements gets its own specialised function."""

Given = Known | Shape
"""What is known about an argument when a helper is specialised."""


def called(f: Function, e: n.Call, blank: Callable[[], Function]) -> Val:
    """Write a call of a helper that reads no state, and return its value. ``blank`` creates the
    writer for a new function."""
    arguments = [_passed(f, x) for x in e.args]
    given = tuple(x if isinstance(x, Known) else x.shape for x in arguments)
    write = partial(_function, blank, f.layout.spec.function(e.function), given)
    helper = f.program.helper(e.function, write, f.static, given)
    assert helper.result is not None
    words = _packed(x for x in arguments if isinstance(x, Computed))
    f.span, at = e.span, f.fresh("p")
    f.line(f"{at.text} = {helper.name}({', '.join(map(t.show, words))}, tmp)")
    with f.when(t.less(at, Const(0))):
        f.line(f"return {at.text}")
    names, (value,) = _unpacked(f, [helper.result])
    for i, name in enumerate(names):
        f.line(f"{name.text} = ld(tmp, {at.text} + {i})")
    return value


def _passed(f: Function, e: n.Expr) -> Known | Computed:
    v = f.value(e)
    if isinstance(v, Known) and v.constant:
        many = isinstance(v.sort, SetSort | BagSort | SeqSort | MapSort) and len(v.value) > FEW
        if many or f.static.free(e) == frozenset():
            return v
        if v.sort == INT and v.value >= 0:  # so that a few functions serve all cases of a loop
            return fit(f, v, IntShape(0, (1 << v.value.bit_length()) - 1 | 3))
    return in_lanes(f, v)


def _function(blank: Callable[[], Function], helper: n.Function, given: Sequence[Given]) -> Written:
    f = blank()
    keys, values = _unpacked(f, [x for x in given if not isinstance(x, Known)])
    pairs = zip(helper.parameters, given, strict=True)
    f.env = {name: x if isinstance(x, Known) else values.pop(0) for (name, _), x in pairs}
    (only,) = helper.body
    assert isinstance(only, n.Return)
    assert only.value is not None
    result = in_lanes(f, f.value(only.value))
    f.span = helper.span
    f.keep(result)
    # Arguments are stored inverted, so that none equals an empty entry.
    entry = [*(f"~{x.text}" for x in keys), *map(t.show, _packed([result]))]
    for i, word in enumerate(entry):
        f.line(f"sto(tmp, p + {i}, {word})")
    computing, f.lines = f.lines, []
    bits = max(1, (TABLE_WORDS // len(entry)).bit_length() - 1)
    for i, x in enumerate(keys):
        f.line(f"h = wmul({'h ^ lshr(h, 32) ^ ' * (i > 0)}{x.text}, -7046029254386353131)")
    f.line(f"p = {f.program.scratch(len(entry) << bits)} + {len(entry)} * lshr(h, {64 - bits})")
    for i, x in enumerate(keys):
        f.line(f"d = {'d | ' * (i > 0)}ld(tmp, p + {i}) ^ ~{x.text}")
    f.lines += ["if d:", computing, f"return p + {len(keys)}"]
    parameters = ", ".join([*(x.text for x in keys), "tmp"])
    return written(f"helper_{len(f.program.helpers)}", parameters, f.lines, result=result.shape)


def _seats(shapes: Iterable[Shape]) -> list[tuple[int, int]]:
    """Return the word and the bit offset of each lane."""
    made, word, used = [], 0, 0
    for lane in (lane for shape in shapes for lane in shape.lanes):
        if used + lane.width > WORD_BITS:
            word, used = word + 1, 0
        made.append((word, used))
        used += lane.width
    return made


def _packed(given: Iterable[Computed]) -> list[Term]:
    values = list(given)
    lanes = (pair for v in values for pair in zip(v.lanes, v.shape.lanes, strict=True))
    words: dict[int, list[tuple[Term, int]]] = {0: []}
    for (x, lane), (word, at) in zip(lanes, _seats(v.shape for v in values), strict=True):
        words.setdefault(word, []).append((t.subtract(x, Const(lane.low)), at))
    return [t.side_by_side(parts) for parts in words.values()]


def _unpacked(f: Function, shapes: Sequence[Shape]) -> tuple[list[Name], list[Val]]:
    """Return fresh locals for the words of packed values, and the values in terms of them."""
    seats = _seats(shapes)
    names = [f.fresh("q") for _ in range(seats[-1][0] + 1 if seats else 1)]
    left, values = iter(seats), []
    for shape in shapes:
        pairs = zip(shape.lanes, left, strict=False)
        lanes = (t.add(slice_bits(names[k], at, x.width), Const(x.low)) for x, (k, at) in pairs)
        values.append(unlaned(shape, tuple(lanes)))
    return names, values
