"""Values while a program is written: what is known of them already, and what is left to compute."""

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

__all__ = ["Computed", "Display", "Entries", "Known", "Optional", "Product", "Scan", "Val"]


@dataclass(frozen=True, eq=False)
class Scan:
    """The variable of a loop over known values: ``index`` is the place in ``domain``. Two loops are
    never the same."""

    index: Name
    domain: tuple[Value, ...]


class Known(Struct, frozen=True):
    """A value known beforehand, or as soon as one knows where some loops are.

    ``table`` has one value for each combination of places, the last scan running fastest; exactly
    one if there are no scans.
    """

    sort: Sort
    table: tuple[Value, ...]
    scans: tuple[Scan, ...] = ()

    @property
    def constant(self) -> bool:
        return not self.scans

    @property
    def value(self) -> Value:
        if self.scans:
            raise InternalError("not one value")
        return self.table[0]

    def at(self, places: dict[Scan, int]) -> Value:
        """The value at these places of the loops."""
        number = 0
        for scan in self.scans:
            number = number * len(scan.domain) + places[scan]
        return self.table[number]

    def over(self, scans: tuple[Scan, ...]) -> Sequence[Value]:
        """The table for these loops, among which are its own."""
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


class Computed(Struct, frozen=True):
    """A value in lanes."""

    shape: Shape
    lanes: tuple[Term, ...]

    @property
    def sort(self) -> Sort:
        return self.shape.sort


class Product(Struct, frozen=True):
    """A record or tuple, part by part."""

    sort: RecordSort | TupleSort
    parts: tuple[Val, ...]


class Optional(Struct, frozen=True):
    """A value that is there if ``present``; if it is not, ``of`` means nothing."""

    sort: OptionSort
    present: Term
    of: Val


class Display(Struct, frozen=True):
    """A sequence, set or bag with its elements written out; a set may have one of them twice."""

    sort: SeqSort | SetSort | BagSort
    items: tuple[Val, ...]


class Entries(Struct, frozen=True):
    """A map, entry by entry in the order of the keys."""

    sort: MapSort
    entries: tuple[Val, ...]


Val = Known | Computed | Product | Optional | Display | Entries


def scans_of(values: Iterable[Val]) -> tuple[Scan, ...]:
    """All loops on which these known values depend."""
    return tuple(dict.fromkeys(s for v in values if isinstance(v, Known) for s in v.scans))


def places_of(scans: tuple[Scan, ...]) -> list[dict[Scan, int]]:
    """Every combination of places, in the order of a table."""
    made: list[dict[Scan, int]] = [{}]
    for scan in scans:
        made = [{**m, scan: i} for m in made for i in range(len(scan.domain))]
    return made


def known(sort: Sort, scans: tuple[Scan, ...], value: Callable[[dict[Scan, int]], Any]) -> Known:
    """The value at every combination of places; without the scans if it is always the same."""
    return tabled(sort, scans, map(value, places_of(scans)))


def tabled(sort: Sort, scans: tuple[Scan, ...], values: Iterable[Value]) -> Known:
    """The same, of the values in the order of a table."""
    table = tuple(values)
    if not table or (table.count(table[0]) == len(table) and len(set(map(type, table))) == 1):
        return Known(sort, table[:1])
    return Known(sort, table, scans)
