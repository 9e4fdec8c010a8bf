"""Keep long values in scratch memory, where loops can work on them.

Held in locals, a list of hundreds of elements takes as many lines for each copy or insertion. In an
*area* of scratch memory it takes one call. Its lanes are then loads, which keep their values as
long as a local would: until the lines that fill the area run again.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from ..kernels import read_kernel_sources
from . import terms as t
from .code_writer import FunctionWriter, GeneratedFunction, Lines, assemble_function
from .element_codes import Code, code_less_term, codes_equal_term
from .terms import Const, Name, Term

__all__ = ["ScratchArea", "has_many_lanes", "lower_sublist_test"]

LONG = 12
"""A value of more lanes is kept in an area while a loop changes it."""

ZERO = Const(0)


def has_many_lanes(lanes: Sequence[object]) -> bool:
    return len(lanes) > LONG


class ScratchArea:
    """An area of scratch memory: ``words`` words, followed by ``spare`` words that stay 0."""

    def __init__(self, f: FunctionWriter, words: int, spare: int = 1) -> None:
        self._f = f
        self.start = f.program.allocate_scratch(words + spare)
        self.end = self.start + words
        self.lanes = tuple(Name(f"ld(tmp, {i})") for i in range(self.start, self.end))
        f.areas[self.lanes] = self.start

    def emit_fill(self, lanes: Sequence[Term]) -> None:
        """Write code that fills the area with these lanes, none of which may read the area
        itself."""
        f, lanes = self._f, _without_trailing_zeros(lanes)
        source = f.areas.get(lanes)
        copied = 0 if source is None else len(lanes)
        f.add_line(
            _include_kernel_and_format_call(
                f, "fill_area", self.start, self.end, source or 0, copied
            )
        )
        i = copied
        while i < len(lanes):
            x, count = lanes[i], _count_adjacent_lanes(lanes, i)
            if isinstance(x, t.Bits) and count > 2:
                whole = t.to_source(t.Bits(x.word, x.offset, count * x.width))
                f.add_line(
                    _include_kernel_and_format_call(
                        f, "unpack_word_into_area", self.start + i, whole, x.width
                    )
                )
                i += count
                continue
            if x != ZERO:
                f.add_line(f"sto(tmp, {self.start + i}, {t.to_source(x)})")
            i += 1

    @classmethod
    def find_or_spill_list(cls, f: FunctionWriter, lanes: Sequence[Term]) -> int:
        """Return the address of a zero-terminated list, copying it to a new area if necessary."""
        if (start := f.areas.get(_without_trailing_zeros(lanes))) is not None:
            return start
        area = cls(f, len(lanes))
        area.emit_fill(lanes)
        return area.start

    def emit_sorted_insert(self, code: Code, *, once: bool) -> Term:
        """Write code that inserts an element into the sorted list, which has one spare code. Return
        the condition that it fitted."""
        f, fitted = self._f, self._f.fresh_name("b")
        given = self.start, self.end, int(once), *map(t.to_source, code)
        call = _include_helper_and_format_call(
            f, f"area_inserted_{len(code)}", _generate_sorted_insert(len(code)), *given
        )
        f.add_line(f"{fitted.text} = {call}")
        return fitted


def lower_sublist_test(
    f: FunctionWriter, some: Sequence[Term], whole: Sequence[Term], words: int
) -> Term:
    """Return the condition that all codes of one sorted list are in another, found in one pass."""
    given, answer = (
        (ScratchArea.find_or_spill_list(f, some), ScratchArea.find_or_spill_list(f, whole)),
        f.fresh_name("b"),
    )
    call = _include_helper_and_format_call(
        f, f"area_part_{words}", _generate_sublist_test(words), *given
    )
    f.add_line(f"{answer.text} = {call}")
    return answer


def _without_trailing_zeros(lanes: Sequence[Term]) -> tuple[Term, ...]:
    end = len(lanes)
    while end and lanes[end - 1] == ZERO:
        end -= 1
    return tuple(lanes[:end])


def _count_adjacent_lanes(lanes: Sequence[Term], first: int) -> int:
    """Return how many lanes from ``first`` on are adjacent bit fields of equal width in one
    word."""
    x, count = lanes[first], 1
    while isinstance(x, t.Bits) and first + count < len(lanes):
        if lanes[first + count] != t.Bits(x.word, x.offset + count * x.width, x.width):
            break
        count += 1
    return count


def _include_helper_and_format_call(
    f: FunctionWriter, name: str, function: tuple[str, Lines], *given: object
) -> str:
    f.program.get_or_generate_helper(name, partial(assemble_function, name, *function))
    return f"{name}({', '.join(map(str, given))}, tmp)"


def _include_kernel_and_format_call(f: FunctionWriter, name: str, *given: object) -> str:
    f.program.get_or_generate_helper(
        name, partial(GeneratedFunction, name, read_kernel_sources("scratch_areas")[name])
    )
    return f"{name}({', '.join(map(str, given))}, tmp)"


def _generate_sorted_insert(words: int) -> tuple[str, Lines]:
    new = tuple(Name(f"c{k}") for k in range(words))
    here = tuple(Name(f"ld(tmp, p + {k})") for k in range(words))
    exchange: Lines = []
    for k in range(words):
        exchange += [f"old = ld(tmp, p + {k})", f"sto(tmp, p + {k}, c{k})", f"c{k} = old"]
    return f"p, end, once, {', '.join(x.text for x in new)}, tmp", [
        f"while {t.to_source(code_less_term(new, here))}:", [f"p = p + {words}"],
        f"if once and {t.to_source(codes_equal_term(new, here))}:", ["return 1"],
        f"if ld(tmp, end - {words}):", ["return 0"],
        "while c0:", [*exchange, f"p = p + {words}"],
        "return 1",
    ]  # fmt: skip


def _generate_sublist_test(words: int) -> tuple[str, Lines]:
    mine, other = (tuple(Name(f"ld(tmp, {p} + {k})") for k in range(words)) for p in "pq")
    return "p, q, tmp", [
        "while ld(tmp, p) and ld(tmp, q):",
        [f"if {t.to_source(codes_equal_term(mine, other))}:", [f"p = p + {words}"],
         f"q = q + {words}"],
        "return ld(tmp, p) == 0",
    ]  # fmt: skip
