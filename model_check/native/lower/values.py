"""Partially evaluated values: what is known at compile time, and what is left for run time."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from math import prod
from typing import Any

from msgspec import Struct

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import InternalError
from ...backends.codec import Value
from ...ir.sorts import BagSort, MapSort, OptionSort, RecordSort, SeqSort, SetSort, Sort, TupleSort
from .shapes import Shape
from .terms import Name, Term

__all__ = [
    "CollectionLiteral",
    "LoopIndexOverConstants",
    "MapValue",
    "OptionalValue",
    "ProductValue",
    "RuntimeValue",
    "StaticValue",
    "Val",
]


@dataclass(frozen=True, eq=False)
class LoopIndexOverConstants:
    """The variable of a run-time loop over constants: ``index`` is the position in ``domain``.
    Scans are compared by identity."""

    index: Name
    domain: tuple[Value, ...]


class StaticValue(Struct, frozen=True):
    """A value known at compile time, possibly as a function of the positions of some loops.

    ``table`` has one value for each combination of positions, with the last scan varying fastest.
    It has exactly one value if there are no scans.
    """

    sort: Sort
    table: tuple[Value, ...]
    scans: tuple[LoopIndexOverConstants, ...] = ()

    @property
    def is_constant(self) -> bool:
        return not self.scans

    @property
    def value(self) -> Value:
        if self.scans:
            raise InternalError("not one value")
        return self.table[0]

    def value_at(self, places: dict[LoopIndexOverConstants, int]) -> Value:
        """Return the value at these loop positions."""
        number = 0
        for scan in self.scans:
            number = number * len(scan.domain) + places[scan]
        return self.table[number]

    def value_table_for_loops(self, scans: tuple[LoopIndexOverConstants, ...]) -> Sequence[Value]:
        """Return the table for these loops, which include the value's own."""
        if scans == self.scans:
            return self.table
        if not self.scans:
            return self.table * prod([len(s.domain) for s in scans])
        strides, stride = {}, 1
        for scan in reversed(self.scans):
            strides[scan] = stride
            stride *= len(scan.domain)
        numbers = [0]
        for scan in scans:
            steps = [i * strides.get(scan, 0) for i in range(len(scan.domain))]
            numbers = [number + step for number in numbers for step in steps]
        return [self.table[number] for number in numbers]


class RuntimeValue(Struct, frozen=True):
    """A value that is computed at run time, in the lanes of a shape."""

    shape: Shape
    lanes: tuple[Term, ...]

    @property
    def sort(self) -> Sort:
        return self.shape.sort


class ProductValue(Struct, frozen=True):
    """A record or tuple whose parts are separate values."""

    sort: RecordSort | TupleSort
    parts: tuple[Val, ...]


class OptionalValue(Struct, frozen=True):
    """An optional value. ``of`` is meaningless unless ``present`` holds."""

    sort: OptionSort
    present: Term
    of: Val


class CollectionLiteral(Struct, frozen=True):
    """A sequence, set or bag given by its elements. A set may list an element twice."""

    sort: SeqSort | SetSort | BagSort
    items: tuple[Val, ...]


class MapValue(Struct, frozen=True):
    """A map whose entries are separate values, in the order of the keys."""

    sort: MapSort
    entries: tuple[Val, ...]


Val = StaticValue | RuntimeValue | ProductValue | OptionalValue | CollectionLiteral | MapValue


def loops_that_values_depend_on(values: Iterable[Val]) -> tuple[LoopIndexOverConstants, ...]:
    """Return all loops on which these compile-time values depend."""
    return tuple(dict.fromkeys(s for v in values if isinstance(v, StaticValue) for s in v.scans))


def all_loop_positions(
    scans: tuple[LoopIndexOverConstants, ...],
) -> list[dict[LoopIndexOverConstants, int]]:
    """Return every combination of loop positions, in table order."""
    made: list[dict[LoopIndexOverConstants, int]] = [{}]
    for scan in scans:
        made = [{**m, scan: i} for m in made for i in range(len(scan.domain))]
    return made


def tabulate_static_value(
    sort: Sort,
    scans: tuple[LoopIndexOverConstants, ...],
    value: Callable[[dict[LoopIndexOverConstants, int]], Any],
) -> StaticValue:
    """Evaluate a function at every combination of loop positions. The scans are dropped if the
    result is constant."""
    return static_from_table(sort, scans, map(value, all_loop_positions(scans)))


def static_from_table(
    sort: Sort, scans: tuple[LoopIndexOverConstants, ...], values: Iterable[Value]
) -> StaticValue:
    """Build a compile-time value from its values in table order. The scans are dropped if all are
    equal."""
    table = tuple(values)
    if not table or (table.count(table[0]) == len(table) and len(set(map(type, table))) == 1):
        return StaticValue(sort, table[:1])
    return StaticValue(sort, table, scans)
