"""Generate code that applies a permutation of elements to the words of a state."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import field

from ....spec.lang.classes import dataclass
from ...backends.codec import Value
from ...backends.symmetry import Permutation, Symmetry
from ...ir.sorts import Sort
from . import terms as t
from .codes import Code, codes_in, lanes_in, larger, only_if, smaller
from .layout import Layout, Place
from .sequences import code_at, of_codes
from .shapes import (
    IntShape,
    ListShape,
    MapShape,
    OptionShape,
    ProductShape,
    ScalarShape,
    SeqShape,
    SetShape,
    Shape,
    SplitShape,
    UnionShape,
)
from .terms import TRUE, Const, Name, Term
from .values import Computed
from .write import Writer

__all__ = ["Mover", "bits_of", "entry_of"]

LONGEST_LOOKUP = 62
Move = Callable[[Value], Value]


@dataclass
class Words:
    """Collects the words of a permuted state: bits that are only shifted, and lanes that are
    computed."""

    count: int
    carried: dict[tuple[int, int, int], int] = field(default_factory=dict)
    computed: list[tuple[int, int, Term]] = field(default_factory=list)

    def carry(self, source: Place, target: Place) -> None:
        self.carry_bits(source, target, (1 << source.lane.width) - 1)

    def carry_bits(self, source: Place, target: Place, bits: int, by: int = 0) -> None:
        """Copy some bits of a lane, shifted left within it ``by`` this many positions."""
        if bits:
            key = (source.word, target.word, target.offset - source.offset + by)
            self.carried[key] = self.carried.get(key, 0) | bits << source.offset

    def compute(self, target: Place, term: Term) -> None:
        if target.lane.width:
            self.computed.append((target.word, target.offset, term))

    def terms(self, names: Sequence[Name]) -> list[Term]:
        made: list[Term] = [Const(0)] * self.count
        for (source, target, shift), bits in sorted(self.carried.items()):
            part = t.band(names[source], Const(bits))
            if shift > 0:
                part = t.shift_left(part, Const(shift))
            elif shift < 0:
                part = t.shift_right(part, Const(-shift))
            made[target] = t.bor(made[target], part)
        for word, offset, term in self.computed:
            made[word] = t.bor(made[word], t.shift_left(term, Const(offset)))
        return made


class Mover:
    """Writes code that applies one permutation to values in lanes."""

    def __init__(self, function: Writer, symmetry: Symmetry, permutation: Permutation) -> None:
        self.function = function
        self.codec = function.codec
        self.symmetry = symmetry
        self.permutation = permutation
        self._movers: dict[Sort, Move | None] = {}

    def mover(self, sort: Sort) -> Move | None:
        """Return the function that permutes interpreter values of a sort, or None if it is the
        identity."""
        if sort not in self._movers:
            self._movers[sort] = self.symmetry.mover(sort, self.permutation)
        return self._movers[sort]

    def moves(self, sort: Sort) -> bool:
        return self.mover(sort) is not None

    def words(self, layout: Layout, names: Sequence[Name]) -> list[Term]:
        """Return the words of the permuted state."""
        made = Words(len(names))
        for name, shape in layout.fields.items():
            places = layout.places[name]
            self.place(shape, places, places, made, names)
        return made.terms(names)

    def place(
        self,
        shape: Shape,
        source: tuple[Place, ...],
        target: tuple[Place, ...],
        made: Words,
        names: Sequence[Name],
    ) -> None:
        """Permute a value from the lanes ``source`` into the lanes ``target``."""
        match shape:
            case _ if not self.moves(shape.sort):
                for x, y in zip(source, target, strict=True):
                    made.carry(x, y)
            case MapShape():
                width = len(shape.of.lanes)
                for i, j in enumerate(self.key_numbers(shape)):
                    entry = source[i * width : (i + 1) * width]
                    new_entry = target[j * width : (j + 1) * width]
                    self.place(shape.of, entry, new_entry, made, names)
            case ProductShape():
                for part, i, j in zip(shape.parts, shape.starts, shape.starts[1:], strict=False):
                    self.place(part, source[i:j], target[i:j], made, names)
            case SplitShape():
                for split, i, j in zip(shape.parts, shape.starts, shape.starts[1:], strict=False):
                    self.place(split, source[i:j], target[i:j], made, names)
            case SetShape():
                for (lane, to, by), bits in self.bits(shape).items():
                    made.carry_bits(source[lane], target[to], bits, by)
            case _:
                lanes = tuple(bits_of(names[x.word], x.offset, x.lane.width) for x in source)
                for old, x, y, new in zip(
                    lanes, source, target, self.lanes(shape, lanes, TRUE), strict=True
                ):
                    if new == old:
                        made.carry(x, y)
                    else:
                        made.compute(y, new)

    def key_numbers(self, shape: MapShape) -> list[int]:
        """Return the new index of each entry of a map."""
        move = self.mover(shape.sort.key)
        if move is None:
            return list(range(shape.keys))
        keys = self.codec.values(shape.sort.key)
        return [self.codec.key_number(shape.sort.key, move(k)) for k in keys]

    def bits(self, shape: SetShape) -> dict[tuple[int, int, int], int]:
        """Return the bits of a set that move together, by source lane, target lane and left
        shift."""
        made: dict[tuple[int, int, int], int] = {}
        for part in shape.parts:
            move = self.mover(part.element.sort)
            for i, x in enumerate(part.domain):
                lane, bit = part.seat(i)
                to, new = part.seat(i if move is None else part.numbers[move(x)])
                key = (lane, to, new - bit)
                made[key] = made.get(key, 0) | 1 << bit
        return made

    def lanes(self, shape: Shape, lanes: tuple[Term, ...], when: Term) -> tuple[Term, ...]:
        """Return the lanes of a permuted value. Unless ``when`` holds, the value is absent and
        stays 0."""
        if not self.moves(shape.sort):
            return lanes
        match shape:
            case ScalarShape():
                return (self.renumbered(shape, lanes[0], when),)
            case IntShape():
                return lanes
            case OptionShape():
                return (lanes[0], *self.lanes(shape.of, lanes[1:], t.both((when, lanes[0]))))
            case ProductShape() | SplitShape():
                pairs = zip(shape.parts, shape.starts, shape.starts[1:], strict=False)
                return tuple(x for p, i, j in pairs for x in self.lanes(p, lanes[i:j], when))
            case UnionShape():
                return self.union(shape, lanes, when)
            case SetShape():
                made: list[Term] = [Const(0)] * len(lanes)
                for (x, y, by), bits in self.bits(shape).items():
                    part = t.band(lanes[x], Const(bits))
                    moved = (
                        t.shift_left(part, Const(by))
                        if by >= 0
                        else t.shift_right(part, Const(-by))
                    )
                    made[y] = t.bor(made[y], moved)
                return tuple(made)
            case ListShape():
                return self.sorted_list(shape, lanes)
            case SeqShape():
                return self.sequence(shape, lanes)
            case MapShape():
                width = len(shape.of.lanes)
                entries: list[tuple[Term, ...]] = [()] * shape.keys
                for i, j in enumerate(self.key_numbers(shape)):
                    entries[j] = self.lanes(shape.of, lanes[i * width : (i + 1) * width], when)
                return tuple(x for entry in entries for x in entry)

    def renumbered(self, shape: ScalarShape, lane: Term, when: Term) -> Term:
        move = self.mover(shape.sort)
        assert move is not None
        to = [int(move(x)) for x in self.codec.values(shape.sort)]
        made = entry_of(self.function, to, lane, shape.lanes[0].width)
        return made if to[0] == 0 else t.select(when, made, Const(0))

    def union(self, shape: UnionShape, lanes: tuple[Term, ...], when: Term) -> tuple[Term, ...]:
        made = list(lanes)
        for number, (seats, record) in enumerate(zip(shape.seats, shape.records, strict=True)):
            is_it = t.both((when, t.equal(lanes[0], Const(number))))
            old = tuple(lanes[i] for i in seats)
            for seat, x, y in zip(seats, old, self.lanes(record, old, is_it), strict=True):
                if x != y:
                    made[seat] = t.select(is_it, y, made[seat])
        return tuple(made)

    def moved_code(self, holder: SeqShape | ListShape, code: Code, when: Term) -> Code:
        """Return the code of the permuted element, or zeros. Bits above the code are preserved."""
        lanes = lanes_in(holder, code)
        kept = [(1 << 63) - 1] * len(code)
        added: list[Term] = [Const(0)] * len(code)
        moved = self.lanes(holder.of, lanes, when)
        for lane, (k, at), old, new in zip(
            holder.of.lanes, holder.seats, lanes, moved, strict=True
        ):
            if new != old:
                kept[k] ^= ((1 << lane.width) - 1) << at
                added[k] = t.bor(added[k], t.shift_left(new, Const(at)))
        return only_if(when, tuple(map(t.bor, map(t.band, code, map(Const, kept)), added)))

    def sorted_list(self, shape: ListShape, lanes: tuple[Term, ...]) -> tuple[Term, ...]:
        """Return the codes of the permuted elements, largest first."""
        f = self.function
        made = [
            tuple(map(f.assigned, self.moved_code(shape, code, t.nonzero(code[0]))))
            for code in codes_in(shape, tuple(map(f.assigned, lanes)))
        ]
        for end in range(len(made), 1, -1):
            for i in range(end - 1):
                pair = larger(f, made[i], made[i + 1]), smaller(f, made[i], made[i + 1])
                made[i], made[i + 1] = (tuple(map(f.assigned, code)) for code in pair)
        return tuple(word for code in made for word in code)

    def sequence(self, shape: SeqShape, lanes: tuple[Term, ...]) -> tuple[Term, ...]:
        """Return the lanes of a sequence whose elements are permuted in place."""
        f = self.function
        old = Computed(shape, (f.named(lanes[0]), *map(f.assigned, lanes[1:])))
        moved = []
        for i in map(Const, range(shape.room)):
            code = tuple(map(f.assigned, code_at(f, old, i)))
            moved.append(self.moved_code(shape, code, t.less(i, old.lanes[0])))
        return of_codes(shape, lanes[0], moved).lanes


def bits_of(word: Name, offset: int, width: int) -> Term:
    return t.Bits(word, offset, width) if width else Const(0)


def entry_of(function: Writer, table: Sequence[int], at: Term, width: int) -> Term:
    """Return a term that looks up an entry in a table of small numbers."""
    if list(table) == [1, 0]:
        return t.subtract(Const(1), at)
    if len(table) * width <= LONGEST_LOOKUP:
        packed = sum(x << i * width for i, x in enumerate(table))
        shifted = t.shift_right(Const(packed), t.multiply(at, Const(width)))
        return t.band(shifted, Const((1 << width) - 1))
    return t.index(function.program.table(tuple(table)), at)
