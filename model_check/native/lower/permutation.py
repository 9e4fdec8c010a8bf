"""Generate code that applies a permutation of elements to the words of a state."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import field

from ....spec.lang.classes import dataclass
from ...backends.codec import Value
from ...backends.symmetry import Permutation, SymmetryGroup
from ...ir.sorts import Sort
from . import terms as t
from .code_writer import FunctionWriter
from .element_codes import (
    Code,
    max_code,
    min_code,
    select_code_or_zeros,
    split_code_into_lanes,
    split_list_into_slot_codes,
)
from .layout import LanePosition, Layout
from .loops import write_code_loop
from .scratch_areas import ScratchArea, has_many_lanes
from .sequences import element_code_at, sequence_from_codes
from .shapes import (
    BitSetShape,
    IntShape,
    MapShape,
    OptionShape,
    ProductShape,
    ScalarShape,
    SeqShape,
    SetSplitByClassShape,
    Shape,
    SortedListShape,
    UnionShape,
)
from .terms import TRUE, Const, Name, Term
from .values import RuntimeValue

__all__ = ["PermutationCodeWriter", "bit_field", "small_table_lookup"]

LONGEST_LOOKUP = 62
Move = Callable[[Value], Value]


@dataclass
class PermutedWordsBuilder:
    """Collects the words of a permuted state: bits that are only shifted, and lanes that are
    computed."""

    count: int
    carried: dict[tuple[int, int, int], int] = field(default_factory=dict)
    computed: list[tuple[int, int, Term]] = field(default_factory=list)

    def copy_lane(self, source: LanePosition, target: LanePosition) -> None:
        self.copy_bits(source, target, (1 << source.lane.width) - 1)

    def copy_bits(self, source: LanePosition, target: LanePosition, bits: int, by: int = 0) -> None:
        """Copy some bits of a lane, shifted left within it ``by`` this many positions."""
        if bits:
            key = (source.word, target.word, target.offset - source.offset + by)
            self.carried[key] = self.carried.get(key, 0) | bits << source.offset

    def set_lane(self, target: LanePosition, term: Term) -> None:
        if target.lane.width:
            self.computed.append((target.word, target.offset, term))

    def to_terms(self, names: Sequence[Name]) -> list[Term]:
        made: list[Term] = [Const(0)] * self.count
        for (source, target, shift), bits in sorted(self.carried.items()):
            part = t.bitwise_and(names[source], Const(bits))
            if shift > 0:
                part = t.shift_left(part, Const(shift))
            elif shift < 0:
                part = t.shift_right(part, Const(-shift))
            made[target] = t.bitwise_or(made[target], part)
        for word, offset, term in self.computed:
            made[word] = t.bitwise_or(made[word], t.shift_left(term, Const(offset)))
        return made


class PermutationCodeWriter:
    """Writes code that applies one permutation to values in lanes."""

    def __init__(
        self, function: FunctionWriter, symmetry: SymmetryGroup, permutation: Permutation
    ) -> None:
        self.function = function
        self.codec = function.codec
        self.symmetry = symmetry
        self.permutation = permutation
        self._movers: dict[Sort, Move | None] = {}

    def value_permuter(self, sort: Sort) -> Move | None:
        """Return the function that permutes interpreter values of a sort, or None if it is the
        identity."""
        if sort not in self._movers:
            self._movers[sort] = self.symmetry.value_permuter(sort, self.permutation)
        return self._movers[sort]

    def affects_sort(self, sort: Sort) -> bool:
        return self.value_permuter(sort) is not None

    def permute_state(self, layout: Layout, names: Sequence[Name]) -> list[Term]:
        """Return the words of the permuted state."""
        made = PermutedWordsBuilder(len(names))
        for name, shape in layout.fields.items():
            places = layout.places[name]
            self.permute_into_target_lanes(shape, places, places, made, names)
        return made.to_terms(names)

    def permute_into_target_lanes(
        self,
        shape: Shape,
        source: tuple[LanePosition, ...],
        target: tuple[LanePosition, ...],
        made: PermutedWordsBuilder,
        names: Sequence[Name],
    ) -> None:
        """Permute a value from the lanes ``source`` into the lanes ``target``."""
        match shape:
            case _ if not self.affects_sort(shape.sort):
                for x, y in zip(source, target, strict=True):
                    made.copy_lane(x, y)
            case MapShape():
                width = len(shape.of.lanes)
                for i, j in enumerate(self.permuted_key_indices(shape)):
                    entry = source[i * width : (i + 1) * width]
                    new_entry = target[j * width : (j + 1) * width]
                    self.permute_into_target_lanes(shape.of, entry, new_entry, made, names)
            case ProductShape():
                for part, i, j in zip(
                    shape.parts, shape.part_lane_offsets, shape.part_lane_offsets[1:], strict=False
                ):
                    self.permute_into_target_lanes(part, source[i:j], target[i:j], made, names)
            case SetSplitByClassShape():
                for split, i, j in zip(
                    shape.parts, shape.part_lane_offsets, shape.part_lane_offsets[1:], strict=False
                ):
                    self.permute_into_target_lanes(split, source[i:j], target[i:j], made, names)
            case BitSetShape():
                for (lane, to, by), bits in self.group_set_bits_by_shift(shape).items():
                    made.copy_bits(source[lane], target[to], bits, by)
            case _:
                lanes = tuple(bit_field(names[x.word], x.offset, x.lane.width) for x in source)
                for old, x, y, new in zip(
                    lanes, source, target, self.permute_lanes(shape, lanes, TRUE), strict=True
                ):
                    if new == old:
                        made.copy_lane(x, y)
                    else:
                        made.set_lane(y, new)

    def permuted_key_indices(self, shape: MapShape) -> list[int]:
        """Return the new index of each entry of a map."""
        move = self.value_permuter(shape.sort.key)
        if move is None:
            return list(range(shape.keys))
        keys = self.codec.all_values(shape.sort.key)
        return [self.codec.key_index(shape.sort.key, move(k)) for k in keys]

    def group_set_bits_by_shift(self, shape: BitSetShape) -> dict[tuple[int, int, int], int]:
        """Return the bits of a set that move together, by source lane, target lane and left
        shift."""
        made: dict[tuple[int, int, int], int] = {}
        for part in shape.parts:
            move = self.value_permuter(part.element.sort)
            for i, x in enumerate(part.domain):
                lane, bit = part.bit_position(i)
                to, new = part.bit_position(i if move is None else part.index_by_element[move(x)])
                key = (lane, to, new - bit)
                made[key] = made.get(key, 0) | 1 << bit
        return made

    def permute_lanes(self, shape: Shape, lanes: tuple[Term, ...], when: Term) -> tuple[Term, ...]:
        """Return the lanes of a permuted value. Unless ``when`` holds, the value is absent and
        stays 0."""
        if not self.affects_sort(shape.sort):
            return lanes
        match shape:
            case ScalarShape():
                return (self.permute_scalar(shape, lanes[0], when),)
            case IntShape():
                return lanes
            case OptionShape():
                return (
                    lanes[0],
                    *self.permute_lanes(shape.of, lanes[1:], t.conjunction((when, lanes[0]))),
                )
            case ProductShape() | SetSplitByClassShape():
                pairs = zip(
                    shape.parts, shape.part_lane_offsets, shape.part_lane_offsets[1:], strict=False
                )
                return tuple(
                    x for p, i, j in pairs for x in self.permute_lanes(p, lanes[i:j], when)
                )
            case UnionShape():
                return self.permute_union(shape, lanes, when)
            case BitSetShape():
                made: list[Term] = [Const(0)] * len(lanes)
                for (x, y, by), bits in self.group_set_bits_by_shift(shape).items():
                    part = t.bitwise_and(lanes[x], Const(bits))
                    moved = (
                        t.shift_left(part, Const(by))
                        if by >= 0
                        else t.shift_right(part, Const(-by))
                    )
                    made[y] = t.bitwise_or(made[y], moved)
                return tuple(made)
            case SortedListShape():
                return self.permute_and_sort_list(shape, lanes)
            case SeqShape():
                return self.permute_sequence(shape, lanes)
            case MapShape():
                width = len(shape.of.lanes)
                entries: list[tuple[Term, ...]] = [()] * shape.keys
                for i, j in enumerate(self.permuted_key_indices(shape)):
                    entries[j] = self.permute_lanes(
                        shape.of, lanes[i * width : (i + 1) * width], when
                    )
                return tuple(x for entry in entries for x in entry)

    def permute_scalar(self, shape: ScalarShape, lane: Term, when: Term) -> Term:
        move = self.value_permuter(shape.sort)
        assert move is not None
        to = [int(move(x)) for x in self.codec.all_values(shape.sort)]
        made = small_table_lookup(self.function, to, lane, shape.lanes[0].width)
        return made if to[0] == 0 else t.select(when, made, Const(0))

    def permute_union(
        self, shape: UnionShape, lanes: tuple[Term, ...], when: Term
    ) -> tuple[Term, ...]:
        made = list(lanes)
        for number, (seats, record) in enumerate(
            zip(shape.lane_indices_by_class, shape.records, strict=True)
        ):
            is_it = t.conjunction((when, t.equal(lanes[0], Const(number))))
            old = tuple(lanes[i] for i in seats)
            for seat, x, y in zip(seats, old, self.permute_lanes(record, old, is_it), strict=True):
                if x != y:
                    made[seat] = t.select(is_it, y, made[seat])
        return tuple(made)

    def permute_element_code(
        self, holder: SeqShape | SortedListShape, code: Code, when: Term
    ) -> Code:
        """Return the code of the permuted element, or zeros. Bits above the code are preserved."""
        lanes = split_code_into_lanes(holder, code)
        kept = [(1 << 63) - 1] * len(code)
        added: list[Term] = [Const(0)] * len(code)
        moved = self.permute_lanes(holder.of, lanes, when)
        for lane, (k, at), old, new in zip(
            holder.of.lanes, holder.lane_positions, lanes, moved, strict=True
        ):
            if new != old:
                kept[k] ^= ((1 << lane.width) - 1) << at
                added[k] = t.bitwise_or(added[k], t.shift_left(new, Const(at)))
        return select_code_or_zeros(
            when, tuple(map(t.bitwise_or, map(t.bitwise_and, code, map(Const, kept)), added))
        )

    def permute_and_sort_list(
        self, shape: SortedListShape, lanes: tuple[Term, ...]
    ) -> tuple[Term, ...]:
        """Return the codes of the permuted elements, largest first."""
        f = self.function
        if has_many_lanes(lanes[::2]):  # the sorting network below is quadratic
            area = ScratchArea(f, len(lanes), spare=len(shape.lane_ranges_by_word))
            area.emit_fill(())

            def insert(code: Code) -> None:
                moved = self.permute_element_code(shape, code, t.TRUE)
                area.emit_sorted_insert(moved, once=False)

            write_code_loop(f, shape, lanes, insert, copies=True)
            return area.lanes
        made = [
            tuple(
                map(f.assign_to_local, self.permute_element_code(shape, code, t.nonzero(code[0])))
            )
            for code in split_list_into_slot_codes(shape, tuple(map(f.assign_to_local, lanes)))
        ]
        for end in range(len(made), 1, -1):
            for i in range(end - 1):
                pair = max_code(f, made[i], made[i + 1]), min_code(f, made[i], made[i + 1])
                made[i], made[i + 1] = (tuple(map(f.assign_to_local, code)) for code in pair)
        return tuple(word for code in made for word in code)

    def permute_sequence(self, shape: SeqShape, lanes: tuple[Term, ...]) -> tuple[Term, ...]:
        """Return the lanes of a sequence whose elements are permuted in place."""
        f = self.function
        old = RuntimeValue(
            shape, (f.assign_to_local_if_large(lanes[0]), *map(f.assign_to_local, lanes[1:]))
        )
        moved = []
        for i in map(Const, range(shape.room)):
            code = tuple(map(f.assign_to_local, element_code_at(f, old, i)))
            moved.append(self.permute_element_code(shape, code, t.less(i, old.lanes[0])))
        return sequence_from_codes(shape, lanes[0], moved).lanes


def bit_field(word: Name, offset: int, width: int) -> Term:
    return t.Bits(word, offset, width) if width else Const(0)


def small_table_lookup(
    function: FunctionWriter, table: Sequence[int], at: Term, width: int
) -> Term:
    """Return a term that looks up an entry in a table of small numbers."""
    if list(table) == [1, 0]:
        return t.subtract(Const(1), at)
    if len(table) * width <= LONGEST_LOOKUP:
        packed = sum(x << i * width for i, x in enumerate(table))
        shifted = t.shift_right(Const(packed), t.multiply(at, Const(width)))
        return t.bitwise_and(shifted, Const((1 << width) - 1))
    return t.table_lookup_term(function.program.intern_table(tuple(table)), at)
