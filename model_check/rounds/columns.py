"""Split the fields of nodes into columns, and describe their values without knowing a protocol."""

from __future__ import annotations

from collections import deque
from collections.abc import Hashable, Iterator, Mapping
from enum import Enum, auto
from typing import Any, NamedTuple

from ...spec.lang.node import durable_fields
from ...spec.lang.values import Sort, SubsetOf, TotalOrder
from ..nodes.values import record_field_names
from .simulator import Simulator

__all__ = ["MOST_DEPTH", "Columns", "Kind", "Part", "fields_of"]

Column = tuple[str, ...]
"""A field, and the path to a part of it."""

MOST_RECORD_FIELDS = 3
"""A field that holds a larger object, such as a whole core, is split into that object's fields."""
MOST_DEPTH = 6
"""Deeper parts of an object are ignored."""


class Kind(Enum):
    MODE = auto()  # an enumeration, a bool or a string
    NUMBER = auto()
    BALLOT = auto()  # a record of numbers and nodes
    NODES = auto()  # a node, None, or a collection by node
    DATA = auto()


class Part(NamedTuple):
    """The value in one column: its ``shape`` without numbers and node ids, and those ``numbers``.
    ``length`` is that of its longest sequence, and ``measures`` are compared with others."""

    column: Column
    kind: Kind
    shape: int
    numbers: tuple[float, ...]
    length: int
    measures: tuple[tuple[int, float], ...]


def fields_of(value: Any) -> list[tuple[str, Any]] | None:
    """Return the attributes of a record or any other object; None if it has none."""
    if isinstance(value, Sort | Enum) or callable(value):
        return None
    cls: Any = type(value)
    if (names := record_field_names(cls)) is not None:
        return [(x, getattr(value, x, None)) for x in names]
    attributes = sorted([*getattr(value, "__dict__", ()), *getattr(cls, "__slots__", ())])
    return [(x, getattr(value, x, None)) for x in attributes] or None


class Columns:
    """Splits the values of one instance into parts."""

    def __init__(self, simulator: Simulator) -> None:
        self.graph = graph = simulator.graph
        self.slots = range(1, len(graph.nodes.names))
        self.durable = {x for cls in graph.classes for x in durable_fields(cls)}
        self._roles = {type(x) for x in graph.ids}
        self._parts: dict[tuple[int, int], tuple[Part, ...]] = {}
        self._immutable: dict[Hashable, Part] = {}
        self._numbers: dict[Hashable, int] = {}
        self._length = 0
        self._open: list[int] = []
        self._progress: dict[int, list[tuple[float, int]]] = {}
        self.stored = [x for x in self.slots if graph.nodes.names[x] in self.durable] or [
            *self.slots
        ]
        """The durable slots, or all if none is."""

    def progress(self, slot: int, value: int) -> list[tuple[float, int]]:
        """Return what tends to grow in a value as a protocol advances."""
        if (found := self._progress.get(value)) is None:
            parts = sorted(self.parts(slot, value), key=lambda x: x.kind is not Kind.DATA)
            found = self._progress[value] = [(max(x.numbers, default=0), x.length) for x in parts]
        return found

    def number(self, key: Hashable) -> int:
        return self._numbers.setdefault(key, len(self._numbers))

    def parts(self, slot: int, value: int) -> tuple[Part, ...]:
        if (found := self._parts.get((slot, value))) is None:
            column = (self.graph.nodes.names[slot],)
            found = self._parts[slot, value] = (
                *self._split(column, self.graph.values.copy(value)),
            )
        return found

    def _split(self, column: Column, value: Any) -> Iterator[Part]:
        fields = fields_of(value)
        if fields is not None and len(fields) > MOST_RECORD_FIELDS and len(column) < 2:
            for name, x in fields:
                yield from self._split((*column, name), x)
        else:
            yield self.describe(column, value)

    def describe(self, column: Column, value: Any) -> Part:
        try:
            if (part := self._immutable.get((column, value))) is None:
                part = self._immutable[column, value] = self._describe(column, value)
        except TypeError:  # it is not hashable
            return self._describe(column, value)
        return part

    def _describe(self, column: Column, value: Any) -> Part:
        numbers: list[float] = []
        self._length = 0
        shape = self.number(self._shape(value, numbers))
        kind, measures = Kind.DATA, numbers[:1]
        if isinstance(value, bool | Enum | str):
            kind = Kind.MODE
        elif isinstance(value, int | float):
            kind = Kind.NUMBER
        elif value is None or type(value) in self._roles:
            kind = Kind.NODES
        elif isinstance(value, set | frozenset | Mapping):
            measures = [max(numbers)] if numbers else []
            if all(type(x) in self._roles for x in value):
                kind = Kind.NODES
        elif self._length or isinstance(value, tuple | list):
            measures = [self._length, max(numbers, default=0)]
        elif numbers and all(type(x) in (int, *self._roles) for _, x in fields_of(value) or ()):
            kind = Kind.BALLOT
        named = tuple((self.number((column, i)), x) for i, x in enumerate(measures))
        return Part(column, kind, shape, tuple(numbers), self._length, named)

    def _shape(self, value: Any, numbers: list[float]) -> str:
        """Return a value without its numbers, which are appended. Text has one order everywhere."""
        cls = type(value)
        if cls is int or cls is float:
            numbers.append(value)
            return "#"
        if value is None or isinstance(value, bool | Enum | str | bytes):
            return str(value)
        if cls in self._roles:
            if numbers and isinstance(value, TotalOrder):  # it breaks ties, as in a ballot
                numbers[-1] += value.index / 32
            return "@"
        if isinstance(value, TotalOrder):
            return self._shape(value.index, numbers)
        if isinstance(value, Sort):  # in a log, an entry's number tells it from others well enough
            return (
                ""
                if isinstance(value, SubsetOf) or (self._length and numbers)
                else str(value.index)
            )
        if id(value) in self._open or len(self._open) > MOST_DEPTH:
            return ""
        self._open.append(id(value))
        shape = self._shape_of_parts(value, numbers)
        self._open.pop()
        return shape

    def _shape_of_parts(self, value: Any, numbers: list[float]) -> str:
        cls = type(value)
        if isinstance(value, set | frozenset | Mapping):
            members, length = list[tuple[list[float], str]](), self._length
            for x in value.items() if isinstance(value, Mapping) else zip(value):
                own: list[float] = []
                self._length = length
                members.append((own, ":".join([self._shape(y, own) for y in x])))
            members.sort()
            numbers += [x for own, _ in members for x in own]
            is_group = all(type(x) in self._roles for x in value)
            self._length = length if is_group else max(length, len(members))
            return "{" + ",".join([x for _, x in members]) + "}"
        if cls in (tuple, list, deque):
            self._length = max(self._length, len(value))
            return "[" + ",".join([self._shape(x, numbers) for x in value]) + "]"
        inside = [self._shape(x, numbers) for _, x in fields_of(value) or ()]
        return f"{cls.__name__}({','.join(inside)})"
