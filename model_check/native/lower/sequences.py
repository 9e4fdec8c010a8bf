"""Lower indexing, slicing and concatenation of bit-packed sequences.

Element codes lie side by side in *rows* of one word, the first element lowest. Slicing and
concatenation shift them like the digits of one long number. If a code has several words, a row has
one element, and each word is shifted in its own *column*.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from . import terms as t
from .codes import Code, decoded
from .parts import slice_bits
from .shapes import SeqShape
from .terms import Const, Term
from .values import Computed, Val
from .write import Writer

__all__ = ["code_at", "cut_out", "followed_by", "item_at", "of_codes"]

ZERO = Const(0)
FEW_ROWS = 4


def code_at(f: Writer, v: Computed, i: Term) -> Code:
    """Return the code of element ``i``, which must exist. Unless ``i`` is a constant, the result
    has other bits above the code."""
    shape = _shape(v)
    row, place = _seat(f, shape, i)
    code = []
    for bits, column in _columns(v):
        word = _word(column, row)
        if isinstance(place, Const):
            code.append(slice_bits(word, place.value * bits, bits))
        else:
            code.append(f.assigned(t.shift_right(word, t.multiply(place, Const(bits)))))
    return tuple(code)


def item_at(f: Writer, v: Computed, i: Term) -> Val:
    """Return element ``i`` of a sequence, which must exist."""
    return decoded(_shape(v), code_at(f, v, i))


def of_codes(shape: SeqShape, length: Term, codes: Iterable[Code]) -> Computed:
    """Build a sequence from element codes. Those beyond the length must be 0."""
    words: list[Term] = [ZERO] * (len(shape.lanes) - 1)
    for i, code in enumerate(codes):
        row, place = divmod(i, shape.in_a_row)
        for at, (x, bits) in enumerate(zip(code, shape.widths, strict=True), row * len(code)):
            words[at] = t.bor(words[at], t.shift_left(x, Const(place * bits)))
    return Computed(shape, (length, *words))


def cut_out(f: Writer, v: Computed, low: Term, high: Term) -> Computed:
    """Return the elements from ``low`` to ``high``, which must not exceed the length."""
    shape = _shape(v)
    low, high = f.named(low), f.named(high)
    length = f.named(t.subtract(high, low))
    row, place = _seat(f, shape, low)
    columns = []
    for bits, column in _columns(v):
        by = t.multiply(place, Const(bits))
        back = t.subtract(Const(shape.in_a_row * bits), by)
        moved = list(map(f.named, _slid(f, column, row, shape.rows, 1)))
        made = []
        for k, (word, above) in enumerate(zip(moved, (*moved[1:], ZERO), strict=True)):
            whole = t.bor(t.shift_right(word, by), t.shift_left(_lowest(above, by), back))
            left = t.subtract(length, Const(k * shape.in_a_row))
            if shape.rows > 1:
                left = t.minimum(t.maximum(left, ZERO), Const(shape.in_a_row))
            made.append(_lowest(whole, t.multiply(left, Const(bits))))
        columns.append(made)
    return _of_columns(shape, length, columns)


def followed_by(f: Writer, a: Computed, b: Computed, shape: SeqShape) -> Computed:
    """Concatenate two sequences, in a shape that can hold the elements of both."""
    row, place = _seat(f, shape, a.lanes[0])
    columns = []
    for (bits, first), (_, second) in zip(_columns(a), _columns(b), strict=True):
        by = t.multiply(place, Const(bits))
        if shape.rows == 1:
            moved = [t.shift_left(second[0], by)]
        else:
            back = t.subtract(Const(shape.in_a_row * bits), by)
            words = [f.named(x) for x in second]
            moved = [
                f.named(t.bor(t.shift_left(_lowest(word, back), by), t.shift_right(below, back)))
                for word, below in zip((*words, ZERO), (ZERO, *words), strict=True)
            ]
        behind = _slid(f, moved, row, shape.rows, -1)
        columns.append([t.bor(_word(first, Const(k)), x) for k, x in enumerate(behind)])
    return _of_columns(shape, t.add(a.lanes[0], b.lanes[0]), columns)


def _shape(v: Computed) -> SeqShape:
    assert isinstance(v.shape, SeqShape)
    return v.shape


def _columns(v: Computed) -> list[tuple[int, tuple[Term, ...]]]:
    """Return, for each word of a code, its width and its part of every row."""
    widths = _shape(v).widths
    return [(bits, v.lanes[1 + i :: len(widths)]) for i, bits in enumerate(widths)]


def _of_columns(shape: SeqShape, length: Term, columns: list[list[Term]]) -> Computed:
    return Computed(shape, (length, *(x for row in zip(*columns, strict=True) for x in row)))


def _seat(f: Writer, shape: SeqShape, i: Term) -> tuple[Term, Term]:
    """Return the row of an element, and its position in that row."""
    if shape.rows == 1:
        return ZERO, i
    each = Const(shape.in_a_row)
    return f.named(t.quotient(i, each), 0), f.named(t.remainder(i, each), 0)


def _slid(f: Writer, column: Sequence[Term], by: Term, rows: int, way: int) -> list[Term]:
    """Return ``rows`` rows, of which row k is row ``k + way * by`` of the column. ``by`` is from 0
    to ``rows``. A long column is moved once for each bit of ``by`` (a barrel shifter)."""
    if len(column) <= FEW_ROWS or isinstance(by, Const):
        step = t.add if way > 0 else t.subtract
        return [_word(column, step(Const(k), by)) for k in range(rows)]
    for bit in range(rows.bit_length()):
        moves, far = t.bit(by, bit), way << bit
        column = [
            f.named(t.select(moves, _word(column, Const(k + far)), _word(column, Const(k))), 0)
            for k in range(rows)
        ]
    return list(column)


def _word(column: Sequence[Term], row: Term) -> Term:
    """Return a column's word in a row, or 0 beyond its ends."""
    if isinstance(row, Const):
        return column[row.value] if 0 <= row.value < len(column) else ZERO
    made: Term = ZERO
    for k, word in enumerate(column):
        made = t.bor(made, t.select(t.equal(row, Const(k)), word, ZERO))
    return made


def _lowest(word: Term, bits: Term) -> Term:
    return t.band(word, t.subtract(t.shift_left(Const(1), bits), Const(1)))
