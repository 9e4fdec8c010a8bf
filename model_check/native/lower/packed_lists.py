"""Work on long values a word at a time, where their lanes are adjacent bit fields.

Written out lane by lane, each insertion into a list of forty messages takes forty lines, and so
does each branch around it. Here an insertion or a removal is one call of a function that all of
them share, and a selection takes one line for each word.

**Source** the test for a zero field is from Warren, "Hacker's Delight", section 6-1.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from itertools import accumulate

from . import terms as t
from .code_writer import FunctionWriter, GeneratedFunction, Lines, assemble_function
from .element_codes import Code, code_less_term, codes_equal_term, split_list_into_slot_codes
from .shapes import WORD_BITS, SortedListShape
from .terms import Bits, Const, Name, Term
from .values import RuntimeValue

__all__ = ["insert_code", "remove_code", "select_lanes"]

SELECTED_BY_WORD = 8
"""Values with fewer lanes are selected lane by lane, which keeps more known about each."""

Widths = tuple[tuple[int, ...], ...]
"""For each word of a packed list, the widths of its lanes from the lowest bit on."""


def select_lanes(
    f: FunctionWriter, test: Term, a: Sequence[Term], b: Sequence[Term]
) -> tuple[Term, ...]:
    """Return the lanes ``a`` if the test holds, else ``b``."""
    made = [t.select(test, x, y) for x, y in zip(a, b, strict=True)]
    runs: list[list[int]] = []
    for i in range(len(made) if len(made) >= SELECTED_BY_WORD else 0):
        if a[i] == b[i]:
            continue
        if runs and _follows(a[runs[-1][-1]], a[i]) and _follows(b[runs[-1][-1]], b[i]):
            runs[-1].append(i)
        else:
            runs.append([i])
    for run in (x for x in runs if len(x) > 1):
        left, right = ([x for i in run if isinstance(x := side[i], Bits)] for side in (a, b))
        widths = [x.width for x in left]
        if widths == [x.width for x in right]:
            word = f.assign_to_local(t.select(test, _pack(left, widths), _pack(right, widths)))
            for i, lane in zip(run, _unpack(word, widths), strict=True):
                made[i] = lane
    return tuple(made)


def insert_code(
    f: FunctionWriter, old: RuntimeValue, code: Code, *, once: bool
) -> tuple[RuntimeValue, Term]:
    """Return a sorted list with a code added, and the condition that it fitted. A code of zeros
    adds nothing. With ``once``, neither does one that is there."""
    return _call_on_packed_list(f, old, code, "once" if once else "insert")


def remove_code(f: FunctionWriter, old: RuntimeValue, code: Code) -> tuple[RuntimeValue, Term]:
    """Return a sorted list with one copy of a code fewer, and the condition that it had one. A code
    of zeros removes nothing, and is not there."""
    return _call_on_packed_list(f, old, code, "remove")


def _call_on_packed_list(
    f: FunctionWriter, old: RuntimeValue, code: Code, operation: str
) -> tuple[RuntimeValue, Term]:
    shape = old.shape
    assert isinstance(shape, SortedListShape)
    groups = _group_into_words(old)
    widths = tuple(tuple(shape.lanes[i].width for i in group) for group in groups)
    write = partial(_generate_operation, f, shape, widths, operation)
    helper = f.program.get_or_generate_helper(f"list_{operation}", write, widths, len(code))
    words = (_pack([old.lanes[i] for i in g], w) for g, w in zip(groups, widths, strict=True))
    at = f.fresh_name("p")
    f.add_line(f"{at.text} = {helper.name}({', '.join(map(t.to_source, (*words, *code)))}, tmp)")
    lanes: list[Term] = []
    for i, of_word in enumerate(widths, 1):
        word = f.fresh_name()
        f.add_line(f"{word.text} = ld(tmp, {at.text} + {i})")
        lanes += _unpack(word, of_word)
    done = f.fresh_name("b")
    f.add_line(f"{done.text} = ld(tmp, {at.text})")
    return RuntimeValue(shape, tuple(lanes)), done


def _group_into_words(v: RuntimeValue) -> list[list[int]]:
    """Group the lanes as they lie in words already, or else as many as fit."""
    in_words = all(isinstance(x, Bits) for x in v.lanes)
    groups: list[list[int]] = []
    used = WORD_BITS + 1
    for i, lane in enumerate(v.shape.lanes):
        used += lane.width
        if used > WORD_BITS or (in_words and not _follows(v.lanes[i - 1], v.lanes[i])):
            groups.append([])
            used = lane.width
        groups[-1].append(i)
    return groups


def _generate_operation(
    f: FunctionWriter, shape: SortedListShape, widths: Widths, operation: str
) -> GeneratedFunction:
    """Generate a function of a list's words and a code. It returns the address of its result:
    whether it succeeded, and the new words."""
    words = [Name(f"q{i}") for i in range(len(widths))]
    code = tuple(Name(f"c{i}") for i in range(len(shape.lane_ranges_by_word)))
    lanes = tuple(x for word, of in zip(words, widths, strict=True) for x in _unpack(word, of))
    slots = split_list_into_slot_codes(shape, lanes)
    at = f.program.allocate_scratch(1 + len(words))
    if len(code) == 1:
        there = t.disjunction(map(partial(_has_field, code[0]), words, widths))
    else:
        there = t.disjunction(codes_equal_term(x, code) for x in slots)

    changed: list[Term] = []
    zeros: Code = (Const(0),) * len(code)
    fitted: Term = t.TRUE
    if operation == "remove":
        test = t.conjunction((t.nonzero(code[0]), there))
        for here, below in zip(slots, (*slots[1:], zeros), strict=True):
            changed += _select_code(code_less_term(code, here), here, below)
    else:
        test = t.conjunction(
            (t.nonzero(code[0]), t.negation(there) if operation == "once" else t.TRUE)
        )
        fitted = t.equal(slots[-1][0], Const(0))
        for i, here in enumerate(slots):
            new = (
                _select_code(code_less_term(slots[i - 1], code), slots[i - 1], code) if i else code
            )
            changed += _select_code(code_less_term(here, code), new, here)
    rest = iter(changed)
    results = [_pack([next(rest) for _ in of], of) for of in widths]

    def store(*values: Term) -> Lines:
        return [f"sto(tmp, {at + i}, {t.to_source(x)})" for i, x in enumerate(values)]

    lines: Lines = [
        f"if {t.to_source(test)}:",
        store(fitted, *results),
        "else:",
        store(Const(int(operation != "remove")), *words),
        f"return {at}",
    ]
    parameters = ", ".join(x.text for x in (*words, *code))
    return assemble_function(f"list_{operation}_{at}", f"{parameters}, tmp", lines)


def _select_code(test: Term, a: Code, b: Code) -> Code:
    return tuple(t.select(test, x, y) for x, y in zip(a, b, strict=True))


def _has_field(x: Term, word: Name, widths: Sequence[int]) -> Term:
    """Return the condition that one of a word's fields, which have one width, equals ``x``."""
    ones = sum(1 << i * widths[0] for i in range(len(widths)))
    differing = t.Op("^", (word, t.multiply(x, Const(ones))))
    borrowed = t.bitwise_and(t.subtract(differing, Const(ones)), t.Op("^", (differing, Const(-1))))
    return t.nonzero(t.bitwise_and(borrowed, Const(ones << widths[0] - 1)))


def _follows(low: Term, high: Term) -> bool:
    """Test whether two lanes are adjacent fields of one word."""
    return (
        isinstance(low, Bits)
        and isinstance(high, Bits)
        and (low.word, low.offset + low.width) == (high.word, high.offset)
    )


def _pack(lanes: Sequence[Term], widths: Sequence[int]) -> Term:
    return t.concatenate_bit_fields(zip(lanes, accumulate(widths, initial=0), strict=False))


def _unpack(word: Name, widths: Sequence[int]) -> list[Term]:
    return [Bits(word, *x) for x in zip(accumulate(widths, initial=0), widths, strict=False)]
