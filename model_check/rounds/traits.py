"""The traits of a step: single facts, such as "this message made that field fall", or "it made this
number greater than that one". A rare trait is often an invariant that a bug has just broken.

**Source** A. Fioraldi, D. C. D'Elia and D. Balzarotti, "The Use of Likely Invariants as Feedback
for Fuzzers" (2021).
"""

from __future__ import annotations

from collections.abc import Hashable
from enum import Enum
from itertools import combinations

from .columns import Columns, Kind, fields_of
from .simulator import LocalStep, Simulator

__all__ = ["Traits"]

MOST_MEASURES = 16
"""Each pair of a node's numbers is compared, so only this many are."""


def _sign(a: float, b: float) -> int:
    return (a > b) - (a < b)


class Traits:
    """Finds the traits of steps."""

    def __init__(self, simulator: Simulator, columns: Columns) -> None:
        self._simulator, self._graph, self._columns = simulator, simulator.graph, columns
        self._changes: dict[tuple[int, int, int], int] = {}
        self._inputs: dict[int, int] = {}
        self._of_fields: dict[tuple[int, ...], frozenset[int]] = {}
        self._orders: dict[Hashable, frozenset[int]] = {}

    def _describe_change(self, slot: int, old: int, new: int) -> int:
        if (found := self._changes.get((slot, old, new))) is None:
            before = {x.column: x for x in self._columns.parts(slot, old)}
            changes: list[Hashable] = [slot]
            for b in self._columns.parts(slot, new):
                if (a := before.get(b.column)) is not None and a != b:
                    signs = [
                        _sign(x[1], y[1]) for x, y in zip(a.measures, b.measures, strict=False)
                    ]
                    modes = (a.shape, b.shape) if b.kind is Kind.MODE else ()
                    changes.append((b.column, *signs, *modes))
            found = self._changes[slot, old, new] = self._columns.number(tuple(changes))
        return found

    def _describe_input(self, event: int) -> int:
        if (found := self._inputs.get(event)) is None:
            action, number = self._simulator.label_of(event)
            number = self._graph.messages[event].value if event >= 0 else number
            value = self._graph.values.copy(number) if number >= 0 else None
            fields = [x for _, x in fields_of(value) or [("", value)]]
            modes = [x if isinstance(x, bool | Enum) else x is None for x in fields]
            found = self._inputs[event] = self._columns.number((action, type(value), *modes))
        return found

    def _compare_numbers(self, state: tuple[int, ...]) -> frozenset[int]:
        """Return how each two measures of a node compare, together with its modes."""
        columns, fields = self._columns, state[1 : self._columns.slots.stop]
        if (found := self._of_fields.get(fields)) is None:
            parts = [x for each in map(columns.parts, columns.slots, fields) for x in each]
            mode = columns.number(tuple([x.shape for x in parts if x.kind is Kind.MODE]))
            measures = tuple([y for x in parts for y in x.measures][:MOST_MEASURES])
            if (found := self._orders.get((mode, measures))) is None:
                pairs = combinations(measures, 2)
                facts = [(mode, a, b, x < y, x > y) for (a, x), (b, y) in pairs]
                found = self._orders[mode, measures] = frozenset(map(columns.number, facts))
            self._of_fields[fields] = found
        return found

    def of_step(self, step: LocalStep) -> list[Hashable]:
        """Return how a step changes each field, and which comparisons it makes true."""
        before, after = self._graph.states[step.source], self._graph.states[step.target]
        kind = self._describe_input(step.event)
        changed = [x for x in self._columns.slots if before[x] != after[x]]
        changes = [(kind, self._describe_change(x, before[x], after[x])) for x in changed]
        return [*changes, *sorted(self._compare_numbers(after) - self._compare_numbers(before))]
