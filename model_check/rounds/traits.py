"""The traits of a step: single facts, such as "this message made that field fall", or "it made this
number greater than that one". A rare trait is often an invariant that a bug has just broken.

**Source** A. Fioraldi, D. C. D'Elia and D. Balzarotti, "The Use of Likely Invariants as Feedback
for Fuzzers" (2021).
"""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from enum import Enum
from itertools import combinations
from operator import ne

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
        self._relations: dict[tuple[int, int], tuple[int, ...]] = {}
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

    def _relate(self, slot: int, own: int, other: int) -> tuple[int, ...]:
        """Return whether each part of a field is behind another node's, or contradicts it."""
        if (found := self._relations.get((own, other))) is None:
            signs, parts = list[int](), self._columns.parts
            for a, b in zip(parts(slot, own), parts(slot, other), strict=False):
                sign = (a.numbers > b.numbers) - (a.numbers < b.numbers)
                signs.append(2 * sign if any(map(ne, a.numbers, b.numbers)) else sign)
            found = self._relations[own, other] = tuple(signs)
        return found

    def of_step(self, step: LocalStep, locals_: Sequence[int]) -> list[Hashable]:
        """Return how a step changes each field, which comparisons it makes true, and how its node
        stands to the sender, who may have moved on since."""
        states = self._graph.states
        before, after = states[step.source], states[step.target]
        kind = self._describe_input(step.event)
        changed = [x for x in self._columns.slots if before[x] != after[x]]
        traits: list[Hashable] = [
            (kind, self._describe_change(x, before[x], after[x])) for x in changed
        ]
        if step.event >= 0 and changed:
            sender = states[locals_[self._graph.messages[step.event].source]]
            differing = [x for x in self._columns.stored if after[x] != sender[x]]
            traits += [(kind, x, self._relate(x, after[x], sender[x])) for x in differing]
        return [*traits, *sorted(self._compare_numbers(after) - self._compare_numbers(before))]
