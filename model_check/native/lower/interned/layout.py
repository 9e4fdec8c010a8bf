"""The layout of a state as identifiers, each in a half word."""

from __future__ import annotations

from collections.abc import Iterable
from itertools import count

from ....backends.codec import Codec, State, Value
from ....ir import nodes as n
from ....ir.sorts import MapSort, TupleSort
from ..adaptive_bounds import Bounds
from ..layout import LanePosition, Layout
from ..shapes import MapShape, ScalarShape, Shape
from .memo_table import ID_BITS, MemoTable

__all__ = ["InternedLayout"]

MOST_KEYS = 128
"""A map with more keys has a single slot."""


class InternedLayout(Layout):
    """``spec`` has its sets partitioned, and ``codec.spec`` has the interpreter's fields."""

    def __init__(self, spec: n.Spec, codec: Codec, bounds: Bounds, table: MemoTable) -> None:
        self.table = table
        self._partitioned = {f.name for f in spec.fields if f.sort != codec.spec.field(f.name).sort}
        super().__init__(spec, codec, bounds)

    def first_slot(self, field: str) -> int:
        place = self.places[field][0]
        return 2 * place.word + place.offset // 32

    def has_slot_for_each_key(self, field: str) -> bool:
        return isinstance(self.fields[field], MapShape)

    def _field_shape(self, f: n.FieldDecl) -> Shape:
        if isinstance(f.sort, MapSort):
            if 0 < (keys := self.codec.sort_size(f.sort.key)) <= MOST_KEYS:
                return MapShape(f.sort, keys, ScalarShape(f.sort.value, 1 << ID_BITS))
        return ScalarShape(f.sort, 1 << ID_BITS)

    def _assign_lane_positions(self) -> None:
        offsets = count(0, 32)
        self.places = {
            name: tuple(LanePosition(*divmod(next(offsets), 64), lane) for lane in shape.lanes)
            for name, shape in self.fields.items()
        }
        self.words = max(1, (next(offsets) + 32) // 64)

    def _field_to_positioned_bits(self, name: str, value: Value) -> int:
        if name in self._partitioned:
            sort = self.fields[name].sort
            assert isinstance(sort, MapSort)
            assert isinstance(sort.key, TupleSort)
            keys = self.codec.all_values(sort.key)
            value = tuple(frozenset(x for x in value if x[: len(key)] == key) for key in keys)
        entries = value if self.has_slot_for_each_key(name) else (value,)
        slots = enumerate(entries, self.first_slot(name))
        return sum(self.table.intern(x) << 32 * slot for slot, x in slots)

    def words_to_state(self, words: Iterable[int]) -> State:
        given, state = list(words), []
        for name, places in self.places.items():
            ids = (given[p.word] >> p.offset & 0xFFFFFFFF for p in places)
            entries = tuple(self.table.values[i] for i in ids)
            value = entries if self.has_slot_for_each_key(name) else entries[0]
            state.append(frozenset().union(*value) if name in self._partitioned else value)
        return tuple(state)
