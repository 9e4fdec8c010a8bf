"""Element codes: the lanes of an element concatenated, as sequences and lists store it.

A code is one word, or several for a wide element. Codes are ordered lexicographically.
"""

from __future__ import annotations

from collections.abc import Sequence

from . import terms as t
from .parts import slice_bits, unlaned
from .shapes import ListShape, SeqShape
from .terms import Const, Term
from .values import Computed, Val
from .write import Writer

__all__ = [
    "Code",
    "code_from",
    "codes_in",
    "decoded",
    "is_below",
    "is_same",
    "lanes_in",
    "larger",
    "only_if",
    "packed",
    "smaller",
]

Code = tuple[Term, ...]
Holder = SeqShape | ListShape


def code_from(holder: Holder, lanes: Sequence[Term]) -> Code:
    """Return the code of an element whose lanes are given in stored form, counted from 0."""
    words = [t.side_by_side((lanes[i], holder.seats[i][1]) for i in g) for g in holder.groups]
    if isinstance(holder, ListShape):
        words[0] = t.bor(Const(holder.top), words[0])
    return tuple(words)


def lanes_in(holder: Holder, code: Code) -> tuple[Term, ...]:
    """Return an element's lanes in stored form. Bits above the code are ignored."""
    return tuple(
        slice_bits(code[word], offset, lane.width)
        for lane, (word, offset) in zip(holder.of.lanes, holder.seats, strict=True)
    )


def packed(holder: Holder, v: Computed) -> Code:
    """Return the code of an element."""
    pairs = zip(v.lanes, v.shape.lanes, strict=True)
    return code_from(holder, [t.subtract(x, Const(lane.low)) for x, lane in pairs])


def decoded(holder: Holder, code: Code) -> Val:
    """Return the element with this code."""
    pairs = zip(lanes_in(holder, code), holder.of.lanes, strict=True)
    return unlaned(holder.of, tuple(t.add(x, Const(lane.low)) for x, lane in pairs))


def codes_in(shape: ListShape, lanes: tuple[Term, ...]) -> list[Code]:
    """Return the codes in all slots of a list. A slot is occupied if its first word is not 0."""
    words = len(shape.groups)
    return [lanes[i : i + words] for i in range(0, len(lanes), words)]


def only_if(condition: Term, code: Code) -> Code:
    """Return the code if the condition holds, else zeros."""
    return tuple(t.select(condition, x, Const(0)) for x in code)


def is_same(a: Code, b: Code) -> Term:
    return t.both(map(t.equal, a, b))


def is_below(a: Code, b: Code) -> Term:
    first = t.less(a[0], b[0])
    return first if len(a) == 1 else t.select(t.equal(a[0], b[0]), is_below(a[1:], b[1:]), first)


def larger(f: Writer, a: Code, b: Code) -> Code:
    return (t.maximum(a[0], b[0]),) if len(a) == 1 else _picked(f, is_below(b, a), a, b)


def smaller(f: Writer, a: Code, b: Code) -> Code:
    return (t.minimum(a[0], b[0]),) if len(a) == 1 else _picked(f, is_below(a, b), a, b)


def _picked(f: Writer, test: Term, a: Code, b: Code) -> Code:
    test = f.named(test)
    return tuple(t.select(test, x, y) for x, y in zip(a, b, strict=True))
