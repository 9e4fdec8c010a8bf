"""Random variations of one step, each of which changes one part of its state or its arguments.

A solver prefers zeros and empty sets, in which many wrong formulas still agree with Python.
"""

from __future__ import annotations

import random
from collections.abc import Iterator
from typing import NamedTuple

from ...backends.codec import Codec, State, Value
from ...ir import nodes as n
from ...ir import sorts as s
from ...validation.reference import Arguments
from .random_states import RandomStateGenerator

__all__ = ["NearbySteps", "Step"]

Path = tuple[int, ...]
"""The indices that lead to a part of a value of the codec."""


class Step(NamedTuple):
    state: State
    arguments: Arguments


class NearbySteps:
    """Varies the steps of one action in one instance."""

    def __init__(self, codec: Codec, action: n.Action, rng: random.Random) -> None:
        self._codec, self._action, self._rng = codec, action, rng
        self._values = RandomStateGenerator(
            codec, rng, numbers=(1, 2)
        )  # a loop may count up to one

    def list_parts(self, step: Step) -> list[tuple[Path, s.Sort]]:
        """Return the parts that a step is likely to read, in random order. Their paths begin with 0
        for the state, and with 1 for the arguments."""
        own: set[tuple[s.Sort, Value]] = {
            (x.sort, value)
            for x, value in zip(self._action.parameters, step.arguments, strict=True)
            if isinstance(x.sort, s.ElementSort)
        }
        found: list[tuple[Path, s.Sort]] = []
        for i, field in enumerate(self._codec.spec.fields):
            if field.network is None:
                found += self._list_parts_of(step.state[i], field.sort, (0, i), own)
        for i, x in enumerate(self._action.parameters):
            if s.record_alternatives(x.sort):
                found += self._list_parts_of(step.arguments[i], x.sort, (1, i), own)
        self._rng.shuffle(found)
        return found

    def _list_parts_of(
        self, value: Value, sort: s.Sort, path: Path, own: set[tuple[s.Sort, Value]]
    ) -> Iterator[tuple[Path, s.Sort]]:
        """Of a map, take only the entries whose keys are arguments, if there are any."""
        if isinstance(sort, s.MapSort):
            keys = [i for i in range(len(value)) if (sort.key, i) in own] or range(len(value))
            for i in keys:
                yield from self._list_parts_of(value[i], sort.value, (*path, i), own)
        elif s.record_alternatives(sort):
            for i, (name, of) in enumerate(self._codec.records[value[0]].fields, 1):
                if name != "me":  # a node's own name is its key
                    yield (*path, i), of
        else:
            yield path, sort

    def vary(self, step: Step, path: Path, sort: s.Sort) -> Step:
        """Change one part. A message is also changed where the state has it."""
        state, arguments = _replace(step, path, self._values.mutate_value(sort, _get(step, path)))
        if path[0]:
            old, new = step.arguments[path[1]], arguments[path[1]]
            sorts = (x.sort for x in self._codec.spec.fields)
            state = tuple(substitute(x, of, old, new) for x, of in zip(state, sorts, strict=True))
        if not isinstance(sort, s.BoolSort | s.IntSort | s.ElementSort | s.EnumSort):
            state = self._codec.drop_duplicate_dict_keys(state)
        return Step(state, arguments)


def _get(whole: Value, path: Path) -> Value:
    return _get(whole[path[0]], path[1:]) if path else whole


def _replace(whole: Value, path: Path, new: Value) -> Value:
    if not path:
        return new
    i = path[0]
    return (*whole[:i], _replace(whole[i], path[1:], new), *whole[i + 1 :])


def substitute(field: Value, sort: s.Sort, old: Value, new: Value) -> Value:
    """Replace a record among the elements of a field that is a set, or at their end. Only the sort
    tells a record from a tuple of numbers."""
    if not isinstance(sort, s.SetSort) or type(field) is not frozenset:
        return field
    if s.record_alternatives(sort.of):
        return frozenset(new if x == old else x for x in field)
    if isinstance(sort.of, s.TupleSort) and any(map(s.record_alternatives, sort.of.items[-1:])):
        return frozenset((*x[:-1], new) if x[-1] == old else x for x in field)
    return field
