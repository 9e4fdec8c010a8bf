"""Write run-time loops, and the variables that they carry between iterations."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial

from ...ir.sorts import BagSort
from . import terms as t
from .code_writer import FunctionWriter
from .element_codes import Code, codes_equal_term, decode_element, split_list_into_slot_codes
from .scratch_areas import ScratchArea, has_many_lanes
from .shapes import WORD_BITS, BitSetShape, SortedListShape
from .terms import Const, Name, Term
from .value_access import split_set_by_class
from .values import RuntimeValue, StaticValue, Val

__all__ = [
    "LoopCarriedValue",
    "collection_capacity",
    "unroll_collection",
    "write_code_loop",
    "write_counting_loop",
    "write_element_loop",
]


class LoopCarriedValue:
    """The variables that hold a value which a loop changes.

    Terms and facts assume that a name always denotes the same number. So an iteration reads copies,
    and ``value`` is for the code after the loop.
    """

    def __init__(self, f: FunctionWriter, first: RuntimeValue) -> None:
        self._f = f
        self.shape = first.shape
        self._area = ScratchArea(f, len(first.lanes)) if has_many_lanes(first.lanes) else None
        lanes = self._area.lanes if self._area else tuple(f.fresh_name("a") for _ in first.lanes)
        self.value = RuntimeValue(first.shape, lanes)
        self.emit_assignment(first)

    def emit_copy(self) -> RuntimeValue:
        return LoopCarriedValue(self._f, self.value).value

    def emit_assignment(self, v: RuntimeValue) -> None:
        if self._area:
            self._area.emit_fill(v.lanes)
            return
        for name, x in zip(self.value.lanes, v.lanes, strict=True):
            self._f.add_line(f"{t.to_source(name)} = {t.to_source(x)}")


@contextmanager
def write_counting_loop(f: FunctionWriter, low: Term, end: Term, most: int) -> Iterator[Name]:
    """Write a loop from ``low`` up to ``end``, exclusive, of at most ``most`` iterations."""
    i, end = f.fresh_name("i"), f.assign_to_local_if_large(end, 0)
    f.add_line(f"{i.text} = {t.to_source(t.subtract(low, Const(1)))}")
    with (
        f.indented_block(f"while {i.text} + 1 < {t.to_source(end)}:"),
        f.scale_repeat_count(most),
    ):
        f.add_line(f"{i.text} = {i.text} + 1")
        yield i


def collection_capacity(collection: RuntimeValue) -> int:
    """Return how many elements a set or bag can hold."""
    shapes = [piece.shape for _, piece in split_set_by_class(collection)]
    return sum(
        s.room if isinstance(s, SortedListShape) else sum(x.width for x in s.lanes) for s in shapes
    )


def unroll_collection(
    f: FunctionWriter, collection: RuntimeValue, *, copies: bool = False
) -> list[tuple[Val, Term]]:
    """Return every possible element of a set or bag with its membership condition. With ``copies``,
    an element of a bag is listed once for each copy."""
    made: list[tuple[Val, Term]] = []
    for _, piece in split_set_by_class(collection):
        shape = piece.shape
        if isinstance(shape, BitSetShape):
            for part in shape.parts:
                for i, x in enumerate(part.domain):
                    lane, bit = part.bit_position(i)
                    made.append(
                        (StaticValue(part.element.sort, (x,)), t.is_bit_set(piece.lanes[lane], bit))
                    )
            continue
        assert isinstance(shape, SortedListShape)
        codes = split_list_into_slot_codes(shape, tuple(map(f.assign_to_local, piece.lanes)))
        for i, code in enumerate(codes):
            there = t.nonzero(code[0])
            if i and isinstance(shape.sort, BagSort) and not copies:
                there = t.conjunction((there, t.negation(codes_equal_term(code, codes[i - 1]))))
            made.append((decode_element(shape, code), there))
    return made


def write_element_loop(
    f: FunctionWriter,
    collection: RuntimeValue,
    visit: Callable[[Val], None],
    *,
    copies: bool = False,
) -> None:
    """Write a loop over the elements of a set or bag, one for each record class."""
    for _, piece in split_set_by_class(collection):
        if isinstance(piece.shape, BitSetShape):
            _write_bit_set_loop(f, piece.shape, piece.lanes, visit)
        else:
            assert isinstance(piece.shape, SortedListShape)
            visit_code = partial(_visit_decoded, visit, piece.shape)
            write_code_loop(f, piece.shape, piece.lanes, visit_code, copies=copies)


def _visit_decoded(visit: Callable[[Val], None], shape: SortedListShape, code: Code) -> None:
    visit(decode_element(shape, code))


def _write_bit_set_loop(
    f: FunctionWriter, shape: BitSetShape, lanes: Sequence[Term], visit: Callable[[Val], None]
) -> None:
    (part,) = shape.parts
    holder, columns = f.layout.bit_index_to_code_tables(shape)
    left, lane, number = f.fresh_name("x").text, f.fresh_name("k").text, f.fresh_name("i")
    f.add_line(f"{left} = {t.to_source(lanes[0])}")
    f.add_line(f"{lane} = 0")
    at = _spill_to_scratch(f, lanes[1:])
    with (
        f.indented_block(f"while {left} or {lane} < {len(lanes) - 1}:"),
        f.scale_repeat_count(len(part.domain)),
    ):
        if len(lanes) > 1:
            following = [f"{left} = ld(tmp, {at} + {lane})", f"{lane} = {lane} + 1", "continue"]
            f.lines += [f"if {left} == 0:", [*following]]
        f.add_line(f"{number.text} = {WORD_BITS} * {lane} + ctz({left})")
        f.add_line(f"{left} = {left} & ({left} - 1)")
        code = tuple(
            f.assign_to_local(t.table_lookup_term(f.program.intern_table(x), number))
            for x in columns
        )
        visit(decode_element(holder, code))


def write_code_loop(
    f: FunctionWriter,
    shape: SortedListShape,
    lanes: Sequence[Term],
    visit: Callable[[Code], None],
    *,
    copies: bool,
) -> None:
    """Write a loop over the codes of a list. With ``copies``, it visits each copy in a bag."""
    # Unrolled code stores a list of the state word by word, without the calls that fill an area.
    of_state = isinstance(lanes[0], t.Bits) and lanes[0].word.text[0] == "w"
    if has_many_lanes(lanes) and (f.program.compact or not of_state):
        at = ScratchArea.find_or_spill_list(f, lanes)
    else:
        at = _spill_to_scratch(f, (*lanes, Const(0)))
    place = f.fresh_name("u").text
    once = isinstance(shape.sort, BagSort) and not copies
    last = tuple(f.assign_to_local(Const(0), "c") for _ in shape.lane_ranges_by_word if once)
    f.add_line(f"{place} = {at}")
    with f.indented_block(f"while ld(tmp, {place}):"), f.scale_repeat_count(shape.room):
        code = tuple(f.fresh_name("c") for _ in shape.lane_ranges_by_word)
        for word in code:
            f.add_line(f"{word.text} = ld(tmp, {place})")
            f.add_line(f"{place} = {place} + 1")
        if once:
            f.lines += [f"if {t.to_source(codes_equal_term(code, last))}:", ["continue"]]
            for old, word in zip(last, code, strict=True):
                f.add_line(f"{old.text} = {word.text}")
        visit(code)


def _spill_to_scratch(f: FunctionWriter, words: Sequence[Term]) -> int:
    at = f.program.allocate_scratch(len(words))
    for i, word in enumerate(words):
        f.add_line(f"sto(tmp, {at + i}, {t.to_source(word)})")
    return at
