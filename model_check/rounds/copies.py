"""Measure how close a state is to losing something that a node has announced."""

from __future__ import annotations

from collections import deque
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from enum import Enum
from typing import Any

from ...spec.lang.values import Sort
from .columns import MOST_DEPTH, Columns, fields_of
from .simulator import LocalStep

__all__ = ["Copies"]


class Copies:
    """Counts the nodes that store what was given as an output. Safety tends to rest on enough of
    them, so a state with unusually few is close to a violation."""

    def __init__(self, columns: Columns) -> None:
        self._graph = graph = columns.graph
        self._roles = {type(x) for x in graph.ids}
        self._slots = columns.stored
        self._of_value: dict[int, frozenset[Hashable]] = {}
        self._of_local: dict[int, frozenset[Hashable]] = {}

    def _list_items(self, value: Any, depth: int) -> Iterator[Hashable]:
        """Yield the records, tuples and uninterpreted values in a value."""
        if (
            value is None
            or type(value) in self._roles
            or isinstance(value, int | Enum)
            or depth > MOST_DEPTH
        ):
            return
        if isinstance(value, Mapping):
            inside = [*value.values()]
        elif isinstance(value, tuple | list | set | frozenset | deque):
            inside = [*value]
        else:
            inside = [x for _, x in fields_of(value) or ()]
            cls: Any = type(value)
            if isinstance(value, Sort) or cls.__hash__ is not object.__hash__:
                with suppress(TypeError):
                    yield from {value}
        for x in inside:
            yield from self._list_items(x, depth + 1)

    def _items(self, number: int) -> frozenset[Hashable]:
        if (found := self._of_value.get(number)) is None:
            found = frozenset(self._list_items(self._graph.values.copy(number), 0))
            self._of_value[number] = found
        return found

    def _stored(self, local: int) -> frozenset[Hashable]:
        if (found := self._of_local.get(local)) is None:
            state = self._graph.states[local]
            found = frozenset[Hashable]().union(*[self._items(state[x]) for x in self._slots])
            self._of_local[local] = found
        return found

    def with_outputs(self, outputs: frozenset[int], step: LocalStep) -> frozenset[int]:
        """Add the outputs and replies of a step to a set of values."""
        graph, values = self._graph, self._graph.values
        before, after = graph.states[step.source], graph.states[step.target]
        if before[graph.outputs] != after[graph.outputs]:
            outputs = outputs.union(
                map(values.number_of_packed, values.packed[after[graph.outputs]])
            )
        if before[graph.history] != after[graph.history]:
            returns = values.packed[after[graph.history]].returns
            outputs = outputs.union([values.number_of_packed(x) for _, _later, x in returns])
        return outputs

    def least(self, outputs: Iterable[int], locals_: Sequence[int]) -> int:
        """Return the fewest nodes that store an item of some outputs, if any stores it."""
        stored = [*map(self._stored, locals_)]
        counts = [sum([y in each for each in stored]) for x in outputs for y in self._items(x)]
        return min(filter(None, counts), default=len(stored))
