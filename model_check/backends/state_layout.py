"""The interpreter's state layout: a flat tuple of *cells* that is fast to unpack.

A field is one cell, except that a Set or Bag of several record classes (the messages of a protocol)
has one cell for each class. A query for one class then reads only that cell, and the cells of the
other classes are shared between a state and its successor.
"""

from __future__ import annotations

from functools import cached_property

from ...spec.lang.classes import dataclass
from ...spec.lang.execute import Snapshot
from ..ir import nodes as n
from ..ir.read_write_sets import Component
from ..ir.sorts import BagSort, RecordSort, SetSort, UnionSort
from .codec import Codec, State, Value

__all__ = ["StateCell", "StateLayout"]


@dataclass(frozen=True, slots=True)
class StateCell:
    """One component of a state; with ``record``, the elements of that class only."""

    number: int
    field: str
    record: RecordSort | None = None

    @property
    def dependency_key(self) -> Component:
        """The cell as an element of read and write sets."""
        return self.field, None if self.record is None else self.record.name

    @property
    def name(self) -> str:
        return self.field if self.record is None else f"{self.field}_{self.record.name}"


class StateLayout:
    """The cells of one specification, in order, and the conversion between fields and cells."""

    def __init__(self, spec: n.Spec, codec: Codec) -> None:
        self.spec = spec
        self.codec = codec
        self.of_field: dict[str, tuple[StateCell, ...]] = {}
        for f in spec.fields:
            start = len(self.collect_cells())
            match f.sort:
                case (
                    SetSort(of=UnionSort(records=records)) | BagSort(of=UnionSort(records=records))
                ):
                    cells = tuple(StateCell(start + i, f.name, r) for i, r in enumerate(records))
                case _:
                    cells = (StateCell(start, f.name),)
            self.of_field[f.name] = cells

    def collect_cells(self) -> tuple[StateCell, ...]:
        return tuple(c for cells in self.of_field.values() for c in cells)

    @cached_property
    def all_cells(self) -> tuple[StateCell, ...]:
        return self.collect_cells()

    def is_split_by_record_class(self, field: str) -> bool:
        """Return whether a field has one cell for each record class."""
        return self.of_field[field][0].record is not None

    # --------------------------------------------------------------------------- conversion
    @cached_property
    def _fields_split_by_record_class(self) -> list[tuple[int, bool, list[int]]]:
        """For each split field: its first cell, whether it is a bag, and the record tags."""
        found = []
        for f in self.spec.fields:
            cells = self.of_field[f.name]
            if tags := [self.codec.tags[c.record] for c in cells if c.record is not None]:
                found.append((cells[0].number, isinstance(f.sort, BagSort), tags))
        return found

    def fields_to_cells(self, state: State) -> State:
        """Convert a tuple of field values to a tuple of cells."""
        result = list(state)
        for first, bag, tags in self._fields_split_by_record_class:
            parts: dict[int, list[Value]] = {tag: [] for tag in tags}
            for x in result[first]:
                parts[(x[0] if bag else x)[0]].append(x)
            result[first : first + 1] = map(frozenset, parts.values())
        return tuple(result)

    def cells_to_fields(self, state: State) -> State:
        """Convert a tuple of cells to a tuple of field values."""
        result = list(state)
        for first, _, tags in reversed(self._fields_split_by_record_class):
            its = slice(first, first + len(tags))
            result[its] = [frozenset().union(*result[its])]
        return tuple(result)

    def encode(self, snapshot: Snapshot) -> State:
        return self.fields_to_cells(self.codec.encode_state(snapshot))

    def decode(self, state: State) -> Snapshot:
        return self.codec.decode_state(self.cells_to_fields(state))
