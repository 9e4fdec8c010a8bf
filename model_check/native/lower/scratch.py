"""Keep long values in scratch memory, where loops can work on them.

Held in locals, a list of hundreds of elements takes as many lines for each copy or insertion. In an
*area* of scratch memory it takes one call. Its lanes are then loads, which keep their values as
long as a local would: until the lines that fill the area run again.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from ..kernels import kernel_functions
from . import terms as t
from .codes import Code, is_below, is_same
from .terms import Const, Name, Term
from .write import Lines, Writer, Written, written

__all__ = ["Area", "is_long", "is_part"]

LONG = 12
"""A value of more lanes is kept in an area while a loop changes it."""

ZERO = Const(0)


def is_long(lanes: Sequence[object]) -> bool:
    return len(lanes) > LONG


class Area:
    """An area of scratch memory: ``words`` words, followed by ``spare`` words that stay 0."""

    def __init__(self, f: Writer, words: int, spare: int = 1) -> None:
        self._f = f
        self.start = f.program.scratch(words + spare)
        self.end = self.start + words
        self.lanes = tuple(Name(f"ld(tmp, {i})") for i in range(self.start, self.end))
        f.areas[self.lanes] = self.start

    def fill(self, lanes: Sequence[Term]) -> None:
        """Write code that fills the area with these lanes, none of which may read the area
        itself."""
        f, lanes = self._f, _trimmed(lanes)
        source = f.areas.get(lanes)
        copied = 0 if source is None else len(lanes)
        f.line(_call_kernel(f, "fill_area", self.start, self.end, source or 0, copied))
        i = copied
        while i < len(lanes):
            x, count = lanes[i], _run(lanes, i)
            if isinstance(x, t.Bits) and count > 2:
                whole = t.show(t.Bits(x.word, x.offset, count * x.width))
                f.line(_call_kernel(f, "spread_into_area", self.start + i, whole, x.width))
                i += count
                continue
            if x != ZERO:
                f.line(f"sto(tmp, {self.start + i}, {t.show(x)})")
            i += 1

    @classmethod
    def holding(cls, f: Writer, lanes: Sequence[Term]) -> int:
        """Return the address of a zero-terminated list, copying it to a new area if necessary."""
        if (start := f.areas.get(_trimmed(lanes))) is not None:
            return start
        area = cls(f, len(lanes))
        area.fill(lanes)
        return area.start

    def insert(self, code: Code, *, once: bool) -> Term:
        """Write code that inserts an element into the sorted list, which has one spare code. Return
        the condition that it fitted."""
        f, fitted = self._f, self._f.fresh("b")
        given = self.start, self.end, int(once), *map(t.show, code)
        call = _call(f, f"area_inserted_{len(code)}", _inserting(len(code)), *given)
        f.line(f"{fitted.text} = {call}")
        return fitted


def is_part(f: Writer, some: Sequence[Term], whole: Sequence[Term], words: int) -> Term:
    """Return the condition that all codes of one sorted list are in another, found in one pass."""
    given, answer = (Area.holding(f, some), Area.holding(f, whole)), f.fresh("b")
    f.line(f"{answer.text} = {_call(f, f'area_part_{words}', _passing(words), *given)}")
    return answer


def _trimmed(lanes: Sequence[Term]) -> tuple[Term, ...]:
    end = len(lanes)
    while end and lanes[end - 1] == ZERO:
        end -= 1
    return tuple(lanes[:end])


def _run(lanes: Sequence[Term], first: int) -> int:
    """Return how many lanes from ``first`` on are adjacent bit fields of equal width in one
    word."""
    x, count = lanes[first], 1
    while isinstance(x, t.Bits) and first + count < len(lanes):
        if lanes[first + count] != t.Bits(x.word, x.offset + count * x.width, x.width):
            break
        count += 1
    return count


def _call(f: Writer, name: str, function: tuple[str, Lines], *given: object) -> str:
    f.program.helper(name, partial(written, name, *function))
    return f"{name}({', '.join(map(str, given))}, tmp)"


def _call_kernel(f: Writer, name: str, *given: object) -> str:
    f.program.helper(name, partial(Written, name, kernel_functions("scratch_areas")[name]))
    return f"{name}({', '.join(map(str, given))}, tmp)"


def _inserting(words: int) -> tuple[str, Lines]:
    new = tuple(Name(f"c{k}") for k in range(words))
    here = tuple(Name(f"ld(tmp, p + {k})") for k in range(words))
    exchange: Lines = []
    for k in range(words):
        exchange += [f"old = ld(tmp, p + {k})", f"sto(tmp, p + {k}, c{k})", f"c{k} = old"]
    return f"p, end, once, {', '.join(x.text for x in new)}, tmp", [
        f"while {t.show(is_below(new, here))}:", [f"p = p + {words}"],
        f"if once and {t.show(is_same(new, here))}:", ["return 1"],
        f"if ld(tmp, end - {words}):", ["return 0"],
        "while c0:", [*exchange, f"p = p + {words}"],
        "return 1",
    ]  # fmt: skip


def _passing(words: int) -> tuple[str, Lines]:
    mine, other = (tuple(Name(f"ld(tmp, {p} + {k})") for k in range(words)) for p in "pq")
    return "p, q, tmp", [
        "while ld(tmp, p) and ld(tmp, q):",
        [f"if {t.show(is_same(mine, other))}:", [f"p = p + {words}"], f"q = q + {words}"],
        "return ld(tmp, p) == 0",
    ]  # fmt: skip
