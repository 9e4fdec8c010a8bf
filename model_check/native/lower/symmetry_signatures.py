"""Generate the element signatures that symmetry reduction sorts by.

A signature summarises what a state says about an element, and follows it under permutations.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from ...backends.codec import Value
from ...ir.sorts import (
    BagSort,
    ElementSort,
    MapSort,
    OptionSort,
    RecordSort,
    SeqSort,
    SetSort,
    Sort,
    SubsetSort,
    TupleSort,
    UnionSort,
)
from . import terms as t
from .code_writer import FunctionWriter
from .element_codes import Code, split_code_into_lanes, split_list_into_slot_codes
from .layout import Layout
from .loops import write_code_loop
from .permutation import bit_field, small_table_lookup
from .scratch_areas import has_many_lanes
from .sequences import element_code_at
from .shapes import (
    BitSetElementDomain,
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

__all__ = ["SignatureWriter"]

PACKED = 62
"""The bits of a signature that are kept exactly. Wider signatures are hashed."""
SUMMED = (1 << 48) - 1


def mentions_sorts(sort: Sort, names: frozenset[str]) -> bool:
    """Test whether a value of the sort may contain an element or a subset of the named sorts."""
    match sort:
        case ElementSort():
            return sort.name in names
        case SubsetSort():
            return sort.of.name in names
        case RecordSort():
            return any(mentions_sorts(s, names) for _, s in sort.fields)
        case UnionSort():
            return any(mentions_sorts(r, names) for r in sort.records)
        case TupleSort():
            return any(mentions_sorts(s, names) for s in sort.items)
        case MapSort():
            return mentions_sorts(sort.key, names) or mentions_sorts(sort.value, names)
        case OptionSort() | SeqSort() | SetSort() | BagSort():
            return mentions_sorts(sort.of, names)
        case _:
            return False


Feature = tuple[Term, int]
"""A term that describes one element, and its width in bits."""


class SignatureWriter:
    """Writes the signatures of one sort's elements. The ``later`` sorts are not canonicalised yet,
    so their elements must not be told apart."""

    def __init__(self, function: FunctionWriter, sort: ElementSort, later: frozenset[str]) -> None:
        self.function = function
        self.codec = function.codec
        self.sort = sort
        self.mine = frozenset({sort.name})
        self.moving = self.mine | later

    def write_signature(self, layout: Layout, names: Sequence[Name], x: int) -> Name:
        found: list[Feature] = []
        for name, shape in layout.fields.items():
            lanes = tuple(
                bit_field(names[p.word], p.offset, p.lane.width) for p in layout.places[name]
            )
            found += self.value_features(shape, lanes, x, own=False)
        return self.concatenate_or_hash_features(found)

    def concatenate_or_hash_features(self, features: Iterable[Feature]) -> Name:
        """Concatenate features into one number, hashing them if they are too wide together."""
        f = self.function
        made: Term = Const(0)
        width = 0
        before: Name | None = None
        for term, bits in features:
            if bits == 0:
                continue
            if width + bits > PACKED:
                before = self.write_hash_step(before, made)
                made, width = Const(0), 0
            made = t.bitwise_or(t.shift_left(made, Const(bits)), term)
            if t.term_size(made) > 24:
                made = f.assign_to_local(made)
            width += bits
        return f.assign_to_local(made) if before is None else self.write_hash_step(before, made)

    def write_hash_step(self, before: Name | None, term: Term) -> Name:
        f = self.function
        name = f.fresh_name("h")
        shown = t.to_source(term)
        f.add_line(
            f"{name.text} = mix_bits({shown if before is None else f'{before.text} ^ ({shown})'})"
        )
        return name

    def hash_features_commutatively(
        self, parts: Sequence[Sequence[Feature]], when: Sequence[Term]
    ) -> Feature:
        """Combine parts into a feature that does not depend on their order. Absent parts count as
        0."""
        f = self.function
        total: Term = Const(0)
        for features, there in zip(parts, when, strict=True):
            name = self.write_hash_step(
                None,
                t.add(t.multiply(self.concatenate_or_hash_features(features), Const(2)), Const(1)),
            )
            one = t.bitwise_and(name, Const(SUMMED))
            total = t.add(total, t.select(there, one, Const(0)))
        return f.assign_to_local(total), 62

    def value_features(
        self, shape: Shape, lanes: tuple[Term, ...], x: int, *, own: bool, when: Term = TRUE
    ) -> list[Feature]:
        """Return what a value says about element ``x``, or all of the value if it is that element's
        ``own``. Unless ``when`` holds, the value is absent and all features are 0."""
        sort = shape.sort
        if not mentions_sorts(sort, self.moving):
            widths = [lane.width for lane in shape.lanes]
            return list(zip(lanes, widths, strict=True)) if own else []
        if not own and not mentions_sorts(sort, self.mine):
            return []
        match shape:
            case ScalarShape():
                return self.scalar_features(shape, lanes[0], x, when)
            case IntShape():
                return []
            case OptionShape():
                inner = t.conjunction((when, lanes[0]))
                features = self.value_features(shape.of, lanes[1:], x, own=own, when=inner)
                return [(lanes[0], 1), *features] if own else features
            case ProductShape() | SetSplitByClassShape():
                pairs = zip(
                    shape.parts, shape.part_lane_offsets, shape.part_lane_offsets[1:], strict=False
                )
                return [
                    feature
                    for part, i, j in pairs
                    for feature in self.value_features(part, lanes[i:j], x, own=own, when=when)
                ]
            case UnionShape():
                return self.union_features(shape, lanes, x, own, when)
            case BitSetShape():
                return [
                    f for part in shape.parts for f in self.bit_set_features(part, lanes, x, own)
                ]
            case SortedListShape():
                return [self.sorted_list_feature(shape, lanes, x, own)]
            case SeqShape():
                return [self.sequence_feature(shape, lanes, x, own)]
            case MapShape():
                return self.map_features(shape, lanes, x, own, when)

    def scalar_features(self, shape: ScalarShape, lane: Term, x: int, when: Term) -> list[Feature]:
        """Return whether the scalar is ``x``, or is a subset that contains ``x``."""
        match shape.sort:
            case ElementSort() if shape.sort == self.sort:
                return [(t.conjunction((when, t.equal(lane, Const(x)))), 1)]
            case SubsetSort(of=of) if of == self.sort:
                inside = [int(x in m) for m in self.codec.member_indices_of_all_subsets(shape.sort)]
                return [
                    (
                        t.conjunction(
                            (when, t.nonzero(small_table_lookup(self.function, inside, lane, 1)))
                        ),
                        1,
                    )
                ]
            case _:
                return []

    def union_features(
        self, shape: UnionShape, lanes: tuple[Term, ...], x: int, own: bool, when: Term
    ) -> list[Feature]:
        made: Term = Const(0)
        for number, (seats, record) in enumerate(
            zip(shape.lane_indices_by_class, shape.records, strict=True)
        ):
            is_it = t.conjunction((when, t.equal(lanes[0], Const(number))))
            of = tuple(lanes[i] for i in seats)
            features = self.value_features(record, of, x, own=own, when=is_it)
            if features:
                made = t.select(is_it, self.concatenate_or_hash_features(features), made)
        tag = [(lanes[0], shape.lanes[0].width)] if own else []
        return [*tag, (self.function.assign_to_local(made), 64)]

    def sorted_list_feature(
        self, shape: SortedListShape, lanes: tuple[Term, ...], x: int, own: bool
    ) -> Feature:
        """Combine the elements that mention ``x``, independently of their order."""
        if has_many_lanes(lanes[::2]):  # the same sum, in a loop
            f = self.function
            total = f.assign_to_local(Const(0), "a")

            def add(code: Code) -> None:
                speaks, features = self.element_code_features(shape, code, x, own)
                one, _ = self.hash_features_commutatively([features], [speaks])
                f.add_line(f"{total.text} = {total.text} + {t.to_source(one)}")

            write_code_loop(f, shape, lanes, add, copies=True)
            return total, 62
        parts, there = [], []
        for code in split_list_into_slot_codes(
            shape, tuple(map(self.function.assign_to_local, lanes))
        ):
            speaks, features = self.element_code_features(shape, code, x, own)
            parts.append(features)
            there.append(t.conjunction((t.nonzero(code[0]), speaks)))
        return self.hash_features_commutatively(parts, there)

    def element_code_features(
        self, holder: SeqShape | SortedListShape, code: Code, x: int, own: bool
    ) -> tuple[Term, list[Feature]]:
        """Return the condition that an element mentions ``x``, and its features."""
        shape, lanes = holder.of, split_code_into_lanes(holder, code)
        features = self.value_features(shape, lanes, x, own=True)
        if own:
            return TRUE, features
        about = self.value_features(shape, lanes, x, own=False)
        return t.disjunction(t.nonzero(term) for term, _ in about), features

    def sequence_feature(
        self, shape: SeqShape, lanes: tuple[Term, ...], x: int, own: bool
    ) -> Feature:
        """Combine the elements that mention ``x``, each with its index."""
        f = self.function
        length = f.assign_to_local_if_large(lanes[0])
        whole = RuntimeValue(shape, (length, *map(f.assign_to_local, lanes[1:])))
        parts: list[list[Feature]] = []
        there: list[Term] = []
        for i in range(shape.room):
            code = element_code_at(f, whole, Const(i))
            speaks, features = self.element_code_features(shape, code, x, own)
            parts.append([(Const(i), 8), *features])
            there.append(t.conjunction((t.less(Const(i), length), speaks)))
        return self.hash_features_commutatively(parts, there)

    def map_features(
        self, shape: MapShape, lanes: tuple[Term, ...], x: int, own: bool, when: Term
    ) -> list[Feature]:
        """Return the features of a map's entries. Entries whose keys look alike to ``x`` are
        combined independently of their order."""
        width = len(shape.of.lanes)
        alike: dict[Any, list[list[Feature]]] = {}
        for i, key in enumerate(self.codec.all_values(shape.sort.key)):
            look = self.anonymise_other_elements(shape.sort.key, key, x)
            entry = lanes[i * width : (i + 1) * width]
            mine = own or _mentions_distinguished_element(look)
            features = self.value_features(shape.of, entry, x, own=mine, when=when)
            if features:
                alike.setdefault(look, []).append(features)
        made: list[Feature] = []
        for _, entries in sorted(alike.items(), key=lambda item: repr(item[0])):
            if len(entries) == 1:
                made += entries[0]
            else:
                made.append(self.hash_features_commutatively(entries, [TRUE] * len(entries)))
        return made

    def bit_set_features(
        self, part: BitSetElementDomain, lanes: tuple[Term, ...], x: int, own: bool
    ) -> list[Feature]:
        """Return the bit of each possible element that looks unique to ``x``, and a count for each
        group of elements that look alike."""
        alike: dict[Any, list[tuple[int, int]]] = {}
        for i, value in enumerate(part.domain):
            look = self.anonymise_other_elements(part.element.sort, value, x)
            if own or _mentions_distinguished_element(look):
                alike.setdefault(look, []).append(part.bit_position(i))
        ordered = [seats for _, seats in sorted(alike.items(), key=lambda item: repr(item[0]))]
        made = self.gather_bits([seats[0] for seats in ordered if len(seats) == 1], lanes)
        for seats in ordered:
            if len(seats) > 1:
                masks: dict[int, int] = {}
                for lane, bit in seats:
                    masks[lane] = masks.get(lane, 0) | 1 << bit
                count: Term = Const(0)
                for lane, mask in masks.items():
                    count = t.add(count, t.popcount(t.bitwise_and(lanes[lane], Const(mask))))
                made.append((count, len(seats).bit_length()))
        return made

    def gather_bits(self, seats: list[tuple[int, int]], lanes: tuple[Term, ...]) -> list[Feature]:
        """Concatenate selected bits of several lanes."""
        made: list[Feature] = []
        for start in range(0, len(seats), PACKED):
            pieces: dict[tuple[int, int], int] = {}
            some = seats[start : start + PACKED]
            for at, (lane, bit) in enumerate(some):
                key = (lane, at - bit)
                pieces[key] = pieces.get(key, 0) | 1 << bit
            term: Term = Const(0)
            for (lane, shift), mask in pieces.items():
                bits = t.bitwise_and(lanes[lane], Const(mask))
                shifted = (
                    t.shift_left(bits, Const(shift))
                    if shift >= 0
                    else t.shift_right(bits, Const(-shift))
                )
                term = t.bitwise_or(term, shifted)
            made.append((self.function.assign_to_local(term), len(some)))
        return made

    def anonymise_other_elements(self, sort: Sort, v: Value, x: int) -> Any:
        """Return a constant as ``x`` sees it: it distinguishes only itself, other elements of its
        sort, and elements of later sorts."""
        if not mentions_sorts(sort, self.moving):
            return ("=", _sortable_form(v))
        match sort:
            case ElementSort():
                return ("x" if v == x else "y") if sort == self.sort else "?"
            case SubsetSort():
                members = self.codec.member_indices_of_all_subsets(sort)[v]
                return (x in members, len(members)) if sort.of == self.sort else "?"
            case RecordSort():
                return tuple(
                    self.anonymise_other_elements(s, y, x)
                    for (_, s), y in zip(sort.fields, v[1:], strict=True)
                )
            case UnionSort():
                return (v[0], self.anonymise_other_elements(self.codec.records[v[0]], v, x))
            case OptionSort():
                return None if v is None else (self.anonymise_other_elements(sort.of, v, x),)
            case TupleSort():
                return tuple(
                    self.anonymise_other_elements(s, y, x)
                    for s, y in zip(sort.items, v, strict=True)
                )
            case SetSort():
                return tuple(
                    sorted(repr(self.anonymise_other_elements(sort.of, y, x)) for y in v)
                ), any(
                    _mentions_distinguished_element(self.anonymise_other_elements(sort.of, y, x))
                    for y in v
                ) and "x"
            case _:
                return "?"


def _mentions_distinguished_element(look: Any) -> bool:
    """Test whether an anonymised value contains the element itself."""
    match look:
        case "x":
            return True
        case ("=", _):
            return False
        case (bool(inside), int()):
            return inside
        case tuple():
            return any(map(_mentions_distinguished_element, look))
        case _:
            return False


def _sortable_form(v: Value) -> Any:
    """Convert a constant to a form that can be ordered."""
    match v:
        case tuple():
            return tuple(map(_sortable_form, v))
        case frozenset():
            return ("{}", *sorted(repr(_sortable_form(x)) for x in v))
        case _:
            return v
