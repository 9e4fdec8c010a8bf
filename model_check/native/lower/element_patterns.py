"""Learn which elements of a bit set never occur, so that their bits need not be stored.

A set of records has a bit for every record that its fields allow, but most of these often never
occur: a promise never reports a vote of a later ballot. So for the records in sampled states, this
module notes which optional parts are present and how any two parts of the same sort compare. A
record that shows a relation never seen gets no bit in the stored key.

This guess is never trusted. The program tests every state before storing it, and stops at one with
an element that has no bit. That element's relations are then noted too, and the search continues.
The second time, all elements of the class get bits.

Elements of an unordered ``Sort`` are compared only for equality, so the patterns do not distinguish
the states of one orbit.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import combinations
from typing import Any

from ...ir.sorts import (
    ElementSort,
    EnumSort,
    IntSort,
    OptionSort,
    RecordSort,
    Sort,
    SubsetSort,
    TupleSort,
)

__all__ = ["ObservedElementRelations", "relations_between_element_parts"]

FEWEST = 4
"""No conclusion is drawn about a class until this many distinct elements have been seen."""

Leaf = tuple[str, Sort | None, Any]


def relations_between_element_parts(sort: Sort, value: Any) -> frozenset[str]:
    """Return how the parts of an element compare. ``1<3.0`` says that field 1 is less than the
    first part of field 3, and ``3?`` that the optional field 3 has a value."""
    found: list[str] = []
    leaves: list[Leaf] = []
    for path, kind, x in _scalar_leaves(sort, value, ""):
        if kind is None:
            found.append(f"{path}{x}")
        else:
            leaves.append((path, kind, x))
    for (path, kind, x), (other, same, y) in combinations(leaves, 2):
        if kind == same:
            ordered = isinstance(kind, IntSort) or (isinstance(kind, ElementSort) and kind.ordered)
            unequal = "<" if x < y else ">"
            found.append(f"{path}{'=' if x == y else unequal if ordered else '!'}{other}")
    return frozenset(found)


def _scalar_leaves(sort: Sort, value: Any, path: str) -> Iterator[Leaf]:
    """Yield the scalar parts of a value. Each optional part also yields a presence marker without a
    sort."""
    match sort:
        case ElementSort() | SubsetSort() | EnumSort() | IntSort():
            yield path, sort, value
        case OptionSort():
            yield path, None, "-" if value is None else "?"
            if value is not None:
                yield from _scalar_leaves(sort.of, value, path)
        case RecordSort():
            for i, ((_, part), x) in enumerate(zip(sort.fields, value[1:], strict=True)):
                yield from _scalar_leaves(part, x, f"{path}.{i}")
        case TupleSort():
            for i, (part, x) in enumerate(zip(sort.items, value, strict=True)):
                yield from _scalar_leaves(part, x, f"{path}.{i}")
        case _:
            pass


class ObservedElementRelations:
    """The relations that have been seen, for each class of set elements."""

    def __init__(self) -> None:
        self.seen: dict[str, set[str]] = {}
        self.number: dict[str, int] = {}
        self.wide: set[str] = set()
        self.tried: set[str] = set()
        self._noted: set[tuple[str, Any]] = set()

    def record_element(self, sort: Sort, value: Any) -> None:
        """Record the relations of an element that occurs."""
        key = (str(sort), value)
        if key not in self._noted:
            self._noted.add(key)
            self.seen.setdefault(key[0], set()).update(relations_between_element_parts(sort, value))
            self.number[key[0]] = self.number.get(key[0], 0) + 1

    def predict_which_elements_occur(self, sort: Sort, domain: tuple[Any, ...]) -> list[bool]:
        """Return, for each possible element, whether it gets a bit."""
        name = str(sort)
        if name in self.wide or self.number.get(name, 0) < FEWEST:
            return [True] * len(domain)
        seen = self.seen[name]
        return [relations_between_element_parts(sort, x) <= seen for x in domain]

    def widen(self, name: str) -> None:
        """Record that an element of this class had no bit."""
        if name in self.tried:
            self.wide.add(name)
        self.tried.add(name)

    def to_json(self) -> dict[str, list[Any]]:
        """Return what another search needs to draw the same conclusions."""
        return {
            name: [self.number[name], name in self.wide, sorted(self.seen[name])]
            for name in sorted(self.seen)
        }

    def restore(self, record: dict[str, list[Any]], tried: Iterable[str] | None = None) -> None:
        """Restore saved patterns. The classes in ``tried``, by default all, count as widened
        once."""
        self.number = {name: number for name, (number, _, _) in record.items()}
        self.wide = {name for name, (_, wide, _) in record.items() if wide}
        self.seen = {name: set(seen) for name, (_, _, seen) in record.items()}
        self.tried = set(record if tried is None else tried)
