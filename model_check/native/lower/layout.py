"""The memory layout of a state: the lanes of each field, packed into words."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import field
from functools import cached_property, lru_cache
from typing import TypeVar

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import TooLargeForNativeCode, Unsupported
from ...backends.codec import Codec, State, Value
from ...ir import nodes as n
from ...ir.sorts import (
    NEVER,
    BagSort,
    BoolSort,
    ElementSort,
    EnumSort,
    IntSort,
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
from .adaptive_bounds import DENSE, USE_INTERPRETER, Bounds
from .encoding import all_values, decode, encode, encode_element_words
from .shapes import (
    WORD_BITS,
    BitSetElementDomain,
    BitSetShape,
    IntShape,
    Lane,
    MapShape,
    OptionShape,
    ProductShape,
    ScalarShape,
    SeqShape,
    SetSplitByClassShape,
    Shape,
    SortedListShape,
    UnionShape,
    cardinality,
)

__all__ = ["LanePosition", "Layout"]

LARGEST_SET_BITS = 384
"""A set with more possible elements of one class than this is stored as a list."""
FEWEST_BITS = 8
"""The bits of elements that never occur are dropped only if that saves at least this many."""
MOST_LANES = 4_096
"""A list or sequence of more lanes is refused: this engine is meant for small states."""
REMEMBERED = 1_024
"""How many decoded field values are cached. States share most of them."""

Holder = TypeVar("Holder", SeqShape, SortedListShape)


@dataclass(frozen=True, slots=True)
class LanePosition:
    """The word and the bit offset of a lane in a state."""

    word: int
    offset: int
    lane: Lane


@dataclass
class Layout:
    """The state layout of one specification instance, for the current bounds."""

    spec: n.Spec
    codec: Codec
    bounds: Bounds
    prefix: str = ""
    fields: dict[str, Shape] = field(init=False)
    places: dict[str, tuple[LanePosition, ...]] = field(init=False)
    words: int = field(init=False)

    def __post_init__(self) -> None:
        self._decoded: dict[tuple[str, int], Value] = {}
        self._records: dict[RecordSort, ProductShape] = {}
        self._sets: dict[tuple[SetSort, Shape], BitSetShape] = {}
        self._codes: dict[Shape, tuple[SortedListShape, list[tuple[int, ...]]]] = {}
        self.fields = {f.name: self._field_shape(f) for f in self.spec.fields}
        self._assign_lane_positions()
        # Initial states share most of their values.
        self._bits = lru_cache(1 << 12)(self._field_to_positioned_bits)

    def _field_shape(self, f: n.FieldDecl) -> Shape:
        try:
            return self.shape_for_sort(f.sort, self.prefix + f.name)
        except Unsupported as reason:
            raise type(reason)(f"{f.span}: the field `{f.name}`: {reason}") from None

    def _assign_lane_positions(self) -> None:
        """Put each lane into the first word that has room for it (first-fit bin packing)."""
        self.places = {}
        free: list[int] = []
        for name, shape in self.fields.items():
            placed = []
            for lane in shape.lanes:
                word = next((i for i, room in enumerate(free) if room >= lane.width), len(free))
                if word == len(free):
                    free.append(WORD_BITS)
                placed.append(LanePosition(word, WORD_BITS - free[word], lane))
                free[word] -= lane.width
            self.places[name] = tuple(placed)
        self.words = max(1, len(free))

    # ------------------------------------------------------------------------------ shapes
    def shape_for_sort(self, sort: Sort, place: str) -> Shape:
        """Return the shape of the values of a sort that are stored at a place."""
        if sort is NEVER:  # the elements of ``()``, or what ``None`` holds
            return ScalarShape(sort, 1)
        match sort:
            case BoolSort() | ElementSort() | SubsetSort() | EnumSort():
                return ScalarShape(sort, self.codec.sort_size(sort))
            case IntSort():
                low, high = self.bounds.int_range(place)
                return IntShape(low, high, place)
            case OptionSort():
                return OptionShape(sort, self.shape_for_sort(sort.of, place))
            case TupleSort():
                parts = (self.shape_for_sort(s, f"{place}.{i}") for i, s in enumerate(sort.items))
                return ProductShape(sort, tuple(parts))
            case RecordSort():
                return self.shape_for_record(sort)
            case UnionSort():
                return UnionShape(sort, tuple(map(self.shape_for_record, sort.records)))
            case SeqSort():
                of = self.shape_for_sort(sort.of, f"{place}[]")
                return self._check_lane_count(
                    SeqShape(sort, of, self.bounds.capacity(place), place)
                )
            case SetSort():
                return self.shape_for_set(sort, place)
            case BagSort():
                return self._list_shape(sort, place)
            case MapSort():
                return MapShape(
                    sort, self.codec.sort_size(sort.key), self.shape_for_sort(sort.value, place)
                )

    def shape_for_record(self, sort: RecordSort) -> ProductShape:
        """Return the shape of a record, which is the same wherever it occurs."""
        if sort not in self._records:
            parts = tuple(self.shape_for_sort(s, f"{sort.name}.{name}") for name, s in sort.fields)
            self._records[sort] = ProductShape(sort, parts)
        return self._records[sort]

    def shape_for_set(
        self, sort: SetSort, place: str
    ) -> BitSetShape | SortedListShape | SetSplitByClassShape:
        """Return the shape of a set, split by record class if there are several."""
        if not isinstance(sort.of, UnionSort):
            return self._single_class_set_shape(sort, place)
        parts = (self._single_class_set_shape(SetSort(r), f"{place}.{r}") for r in sort.of.records)
        return SetSplitByClassShape(sort, tuple(parts))

    def _single_class_set_shape(self, sort: SetSort, place: str) -> BitSetShape | SortedListShape:
        """Return a bit set if the possible elements are few enough, else a list."""
        shape = self.shape_for_sort(sort.of, f"{place}[]")
        count = cardinality(shape)
        most = LARGEST_SET_BITS
        if DENSE in self.bounds.room and isinstance(shape, IntShape):  # if a list is no smaller
            most = max(most, self.bounds.capacity(place) * (shape.lanes[0].width + 1))
        if count is None or count > most:
            return self._list_shape(sort, place)
        if (sort, shape) not in self._sets:
            domain = tuple(all_values(shape, self.codec))
            full, rest = divmod(len(domain), WORD_BITS)
            sizes = (WORD_BITS,) * full + (rest,) * (rest > 0)
            self._sets[sort, shape] = BitSetShape(
                sort, (BitSetElementDomain(shape, domain, 0, sizes),)
            )
        return self._sets[sort, shape]

    def _list_shape(self, sort: SetSort | BagSort, place: str) -> SortedListShape:
        of = self.shape_for_sort(sort.of, f"{place}[]")
        return self._check_lane_count(SortedListShape(sort, of, self.bounds.capacity(place), place))

    def _check_lane_count(self, shape: Holder) -> Holder:
        if len(shape.lanes) > MOST_LANES:
            raise TooLargeForNativeCode(
                f"{shape.room} elements of {shape.sort.of} are too many; {USE_INTERPRETER}"
            )
        return shape

    def bit_index_to_code_tables(
        self, shape: BitSetShape
    ) -> tuple[SortedListShape, list[tuple[int, ...]]]:
        """Return a list shape for the elements of a bit set, and a table for each word of their
        codes."""
        (part,) = shape.parts
        if part.element not in self._codes:
            holder = SortedListShape(shape.sort, part.element, len(part.domain))
            codes = [encode_element_words(holder, x, self.codec) for x in part.domain]
            self._codes[part.element] = holder, list(zip(*codes, strict=True))
        return self._codes[part.element]

    # ------------------------------------------------------------------------------ states
    def state_to_words(self, state: State) -> list[int]:
        """Convert an interpreter state to words. **Errors** OutOfBounds."""
        whole = sum(map(self._bits, self.fields, state))
        return [whole >> 64 * k & (1 << WORD_BITS) - 1 for k in range(self.words)]

    def state_batch_to_words(self, columns: Mapping[str, Sequence[Value]]) -> bytes:
        """Convert many states, given field by field, to words. **Errors** OutOfBounds."""
        parts = []
        for name, column in columns.items():
            bits = {x: self._field_to_positioned_bits(name, x) for x in dict.fromkeys(column)}
            parts.append(map(bits.__getitem__, column))
        size = 8 * self.words
        return b"".join([sum(row).to_bytes(size, "little") for row in zip(*parts, strict=True)])

    def _field_to_positioned_bits(self, name: str, value: Value) -> int:
        """Encode a field at its position in the concatenation of all words."""
        pairs = zip(self.places[name], encode(self.fields[name], value, self.codec), strict=True)
        return sum(x - p.lane.low << 64 * p.word + p.offset for p, x in pairs)

    def words_to_state(self, words: Iterable[int]) -> State:
        """Convert words to an interpreter state."""
        given = list(words)
        bits = sum([word << 64 * i for i, word in enumerate(given)])
        if len(self._decoded) > REMEMBERED:
            self._decoded.clear()
        made = []
        for name, mask in self._field_masks:
            key = name, bits & mask
            if (value := self._decoded.get(key)) is None:
                lanes = [
                    (given[p.word] >> p.offset & (1 << p.lane.width) - 1) + p.lane.low
                    for p in self.places[name]
                ]
                value = self._decoded[key] = decode(self.fields[name], lanes, self.codec)
            made.append(value)
        return tuple(made)

    @cached_property
    def _field_masks(self) -> list[tuple[str, int]]:
        """The bits of each field in the concatenation of all words."""
        return [
            (x, sum((1 << p.lane.width) - 1 << 64 * p.word + p.offset for p in self.places[x]))
            for x in self.fields
        ]

    def stored_and_dropped_bits(self) -> tuple[tuple[int, ...], dict[str, tuple[int, ...]]]:
        """Return the bits of each word that are stored, and the bits that are assumed never to be
        set. The latter are grouped by element class, under the name by which it is widened. See
        :mod:`.element_patterns`."""
        used = [0] * self.words
        never: dict[str, list[int]] = {}
        for name, shape in self.fields.items():
            masks = self._lane_bits_expected_to_occur(shape)
            for place, (bits, of) in zip(self.places[name], masks, strict=True):
                used[place.word] |= bits << place.offset
                missing = ((1 << place.lane.width) - 1) & ~bits
                if missing:
                    row = never.setdefault(of, [0] * self.words)
                    row[place.word] |= missing << place.offset
        missing = sum(x.bit_count() for row in never.values() for x in row)
        if missing < FEWEST_BITS:
            whole = [u | sum(row[i] for row in never.values()) for i, u in enumerate(used)]
            return tuple(whole), {}
        return tuple(used), {of: tuple(row) for of, row in never.items()}

    def _lane_bits_expected_to_occur(self, shape: Shape) -> list[tuple[int, str]]:
        """Return, for each lane, the bits that are expected to occur and their element class."""
        match shape:
            case BitSetShape():
                made = []
                for part in shape.parts:
                    admitted = self.bounds.patterns.predict_which_elements_occur(
                        shape.sort.of, part.domain
                    )
                    whole = sum(1 << i for i, here in enumerate(admitted) if here)
                    for size in part.sizes:
                        made.append((whole & (1 << size) - 1, str(shape.sort.of)))
                        whole >>= size
                return made
            case SetSplitByClassShape():
                return [x for part in shape.parts for x in self._lane_bits_expected_to_occur(part)]
            case MapShape():
                return self._lane_bits_expected_to_occur(shape.of) * shape.keys
            case ProductShape():
                return [x for part in shape.parts for x in self._lane_bits_expected_to_occur(part)]
            case OptionShape():
                return [(1, ""), *self._lane_bits_expected_to_occur(shape.of)]
            case _:
                return [((1 << lane.width) - 1, "") for lane in shape.lanes]
