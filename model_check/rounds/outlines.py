"""The outline of a state: some columns of all nodes, without the nodes' names, and with each number
replaced by its rank. States with one outline count as one kind."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from itertools import pairwise
from typing import NamedTuple

from .columns import Columns, Kind, Part

__all__ = ["Outline", "Outliner"]


class Outline(NamedTuple):
    number: int
    length: int  # of the longest sequence
    conflicts: int  # how often the nodes' numbers branch, as logs do that contradict each other


class Outliner:
    """Outlines states by the parts that ``keeps`` selects. A number from ``least_time`` on is
    taken for a time, if the node has a clock."""

    def __init__(
        self, columns: Columns, keeps: Callable[[Part], bool], least_time: float | None
    ) -> None:
        self._columns, self._keeps, self._least_time = columns, keeps, least_time
        self._kept: list[dict[int, int]] = [{} for _ in columns.slots]
        self._selections: dict[tuple[Part, ...], int] = {}
        self._selected: list[tuple[Part, ...]] = []
        self._of_local: dict[int, int] = {}
        self._views: dict[tuple[int, ...], int] = {}
        self._described: list[tuple[int, tuple[float, ...], int]] = []
        self._outlines: dict[tuple[int, ...], Outline] = {}
        graph = columns.graph
        self._clock = (
            graph.nodes.names.index("now") if graph.timing and "now" in graph.nodes.names else 0
        )

    def _view(self, local: int) -> int:
        columns = self._columns
        state = columns.graph.states[local]
        try:
            key = tuple(map(dict.__getitem__, self._kept, state[1:]))
        except KeyError:
            for slot, kept in zip(columns.slots, self._kept, strict=True):
                if state[slot] not in kept:
                    parts = (*filter(self._keeps, columns.parts(slot, state[slot])),)
                    kept[state[slot]] = self._selections.setdefault(parts, len(self._selected))
                    if len(self._selections) > len(self._selected):
                        self._selected.append(parts)
            return self._view(local)
        timed = (*key, state[self._clock]) if self._clock else key
        if (view := self._views.get(timed)) is None:
            view = self._views[timed] = len(self._described)
            parts = tuple([x for i in key for x in self._selected[i]])
            numbers, shape = (
                [
                    y
                    for x in parts
                    for y in (x.numbers if x.length or x.kind is Kind.NODES else x.numbers[:1])
                ],
                [x.shape for x in parts],
            )
            if self._clock and self._least_time:  # of a time, only whether it has passed
                now = columns.graph.values.packed[state[self._clock]] or 0
                shape += [x > now for x in numbers if x >= self._least_time]
                numbers = [x for x in numbers if x < self._least_time]
            length = max([x.length for x in parts], default=0)
            self._described.append((columns.number(tuple(shape)), tuple(numbers), length))
        self._of_local[local] = view
        return view

    def outline(self, locals_: Sequence[int]) -> Outline:
        known = self._of_local
        views = tuple(sorted([known[x] if x in known else self._view(x) for x in locals_]))
        if (found := self._outlines.get(views)) is None:
            nodes = sorted([self._described[x] for x in views])
            numbers = [y for x in nodes for y in x[1]]
            ranks = map(sorted(set(numbers)).index, numbers)
            outline = self._columns.number((*[x[0] for x in nodes], *ranks))
            rows = sorted({x[1] for x in nodes})
            conflicts = sum([b[: len(a)] != a for a, b in pairwise(rows)])
            found = self._outlines[views] = Outline(outline, max([x[2] for x in nodes]), conflicts)
        return found
