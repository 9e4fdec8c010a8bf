"""Write run-time loops, and the variables that they carry between iterations."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager

from ...ir.sorts import BagSort
from . import terms as t
from .codes import codes_in, decoded, is_same
from .parts import pieces_of
from .scratch import Area, is_long
from .shapes import WORD_BITS, ListShape, SetShape
from .terms import Const, Name, Term
from .values import Computed, Known, Val
from .write import Writer

__all__ = ["Carried", "counting", "each_element", "most_elements", "written_out"]


class Carried:
    """The variables that hold a value which a loop changes.

    Terms and facts assume that a name always denotes the same number. So an iteration reads copies,
    and ``value`` is for the code after the loop.
    """

    def __init__(self, f: Writer, first: Computed) -> None:
        self._f = f
        self.shape = first.shape
        self._area = Area(f, len(first.lanes)) if is_long(first.lanes) else None
        lanes = self._area.lanes if self._area else tuple(f.fresh("a") for _ in first.lanes)
        self.value = Computed(first.shape, lanes)
        self.write(first)

    def read(self) -> Computed:
        return Carried(self._f, self.value).value

    def write(self, v: Computed) -> None:
        if self._area:
            self._area.fill(v.lanes)
            return
        for name, x in zip(self.value.lanes, v.lanes, strict=True):
            self._f.line(f"{t.show(name)} = {t.show(x)}")


@contextmanager
def counting(f: Writer, low: Term, end: Term, most: int) -> Iterator[Name]:
    """Write a loop from ``low`` up to ``end``, exclusive, of at most ``most`` iterations."""
    i, end = f.fresh("i"), f.named(end, 0)
    f.line(f"{i.text} = {t.show(t.subtract(low, Const(1)))}")
    with f.under(f"while {i.text} + 1 < {t.show(end)}:"), f.repeated(most):
        f.line(f"{i.text} = {i.text} + 1")
        yield i


def most_elements(collection: Computed) -> int:
    """Return how many elements a set or bag can hold."""
    shapes = [piece.shape for _, piece in pieces_of(collection)]
    return sum(
        s.room if isinstance(s, ListShape) else sum(x.width for x in s.lanes) for s in shapes
    )


def written_out(f: Writer, collection: Computed, *, copies: bool = False) -> list[tuple[Val, Term]]:
    """Return every possible element of a set or bag with its membership condition. With ``copies``,
    an element of a bag is listed once for each copy."""
    made: list[tuple[Val, Term]] = []
    for _, piece in pieces_of(collection):
        shape = piece.shape
        if isinstance(shape, SetShape):
            for part in shape.parts:
                for i, x in enumerate(part.domain):
                    lane, bit = part.seat(i)
                    made.append((Known(part.element.sort, (x,)), t.bit(piece.lanes[lane], bit)))
            continue
        assert isinstance(shape, ListShape)
        codes = codes_in(shape, tuple(map(f.assigned, piece.lanes)))
        for i, code in enumerate(codes):
            there = t.nonzero(code[0])
            if i and isinstance(shape.sort, BagSort) and not copies:
                there = t.both((there, t.negation(is_same(code, codes[i - 1]))))
            made.append((decoded(shape, code), there))
    return made


def each_element(
    f: Writer, collection: Computed, visit: Callable[[Val], None], *, copies: bool = False
) -> None:
    """Write a loop over the elements of a set or bag, one for each record class."""
    for _, piece in pieces_of(collection):
        if isinstance(piece.shape, SetShape):
            _each_in_bits(f, piece.shape, piece.lanes, visit)
        else:
            assert isinstance(piece.shape, ListShape)
            _each_in_list(f, piece.shape, piece.lanes, visit, copies)


def _each_in_bits(
    f: Writer, shape: SetShape, lanes: Sequence[Term], visit: Callable[[Val], None]
) -> None:
    (part,) = shape.parts
    holder, columns = f.layout.codes(shape)
    left, lane, number = f.fresh("x").text, f.fresh("k").text, f.fresh("i")
    f.line(f"{left} = {t.show(lanes[0])}")
    f.line(f"{lane} = 0")
    at = _in_memory(f, lanes[1:])
    with f.under(f"while {left} or {lane} < {len(lanes) - 1}:"), f.repeated(len(part.domain)):
        if len(lanes) > 1:
            following = [f"{left} = ld(tmp, {at} + {lane})", f"{lane} = {lane} + 1", "continue"]
            f.lines += [f"if {left} == 0:", [*following]]
        f.line(f"{number.text} = {WORD_BITS} * {lane} + ctz({left})")
        f.line(f"{left} = {left} & ({left} - 1)")
        code = tuple(f.assigned(t.index(f.program.table(x), number)) for x in columns)
        visit(decoded(holder, code))


def _each_in_list(
    f: Writer, shape: ListShape, lanes: Sequence[Term], visit: Callable[[Val], None], copies: bool
) -> None:
    # Unrolled code stores a list of the state word by word, without the calls that fill an area.
    of_state = isinstance(lanes[0], t.Bits) and lanes[0].word.text[0] == "w"
    if is_long(lanes) and (f.program.compact or not of_state):
        at = Area.holding(f, lanes)
    else:
        at = _in_memory(f, (*lanes, Const(0)))
    place = f.fresh("u").text
    once = isinstance(shape.sort, BagSort) and not copies
    last = tuple(f.assigned(Const(0), "c") for _ in shape.groups if once)
    f.line(f"{place} = {at}")
    with f.under(f"while ld(tmp, {place}):"), f.repeated(shape.room):
        code = tuple(f.fresh("c") for _ in shape.groups)
        for word in code:
            f.line(f"{word.text} = ld(tmp, {place})")
            f.line(f"{place} = {place} + 1")
        if once:
            f.lines += [f"if {t.show(is_same(code, last))}:", ["continue"]]
            for old, word in zip(last, code, strict=True):
                f.line(f"{old.text} = {word.text}")
        visit(decoded(shape, code))


def _in_memory(f: Writer, words: Sequence[Term]) -> int:
    at = f.program.scratch(len(words))
    for i, word in enumerate(words):
        f.line(f"sto(tmp, {at + i}, {t.show(word)})")
    return at
