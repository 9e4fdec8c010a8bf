"""Room for the values that occur: some states show beforehand what ints and sequences need.

What was not seen is met by the search, which then goes on with more room (:mod:`.carry_over`).
"""

from __future__ import annotations

import random
from collections.abc import Sequence
from itertools import islice
from operator import itemgetter
from typing import Any, cast

from ....spec.lang.errors import SpecError
from ...backends.interpret import Interpreter
from ...explore.system import State
from ..lower.bounds import Bounds, widen_for_value
from .intermediate_bounds import estimate_intermediate_bounds

__all__ = [
    "SAMPLE",
    "BoundExceeded",
    "cells_of",
    "choose_bound_to_widen",
    "estimate_bounds",
    "successor_states",
    "values_by_field",
    "widen_around_state",
    "widen_for_state",
]

SAMPLE = 100
"""So many states from the start, and those on random walks, which go deeper."""
WALKS = 150
IDLE = 40
"""For each action, so many states in a row that need no more room are enough."""
MANY_ACTIONS = 12
RECENT = 4
"""Walks branch off from those for the last so many bounds that grew."""
WALK_STEPS = 60
MOST_STEPS = 20_000
"""No further walk begins once so many steps were computed."""
SURVEYED = 150
LONG = 1_000_000
"""From so many states on, a search that still grows is worth a program that is written out."""


class BoundExceeded(Exception):
    """The program has met a value without room; the search goes on with more."""

    def __init__(self, number: int) -> None:
        super().__init__(number)
        self.number = number


def choose_bound_to_widen(bounds: Bounds, levels: list[int], states: int) -> int | None:
    """The bound to widen, if the search has become too long for a program that is brief."""
    number = bounds.unroll_limit_number()
    lasts = number is not None and states >= LONG and levels[-1] >= max(levels[-100:])
    return number if lasts else None


def widen_around_state(system: Interpreter, bounds: Bounds, state: State) -> None:
    """Make room for what is computed where the search has found too little."""
    _widen_by_random_walks(system, bounds, [state], set())
    estimate_intermediate_bounds(
        system, bounds, [state, *successor_states(system, state)[:SURVEYED]]
    )


def estimate_bounds(system: Interpreter, bounds: Bounds) -> None:
    """Make room for what occurs in some states; the same ones in each run."""
    met: set[tuple[str, Any]] = set()
    try:
        waiting = list(system.initial())
        if len(waiting) > 10 * SAMPLE:
            for name, column in values_by_field(system, waiting).items():
                sort = system.spec.field(name).sort
                for value in dict.fromkeys(column):
                    widen_for_value(sort, value, name, bounds, system.codec)
            waiting = random.Random(0).sample(waiting, 10 * SAMPLE)
        seen = set(waiting)
        for state in waiting:  # grows while it is read
            widen_for_state(system, bounds, state, met)
            if len(waiting) < SAMPLE:
                new = [x for x in dict.fromkeys(successor_states(system, state)) if x not in seen]
                seen.update(new)
                waiting += new
        waiting += _widen_by_random_walks(system, bounds, waiting, met)
        bounds.add_spare_capacity()
        last = list(dict.fromkeys(waiting[-10 * SURVEYED :]))
        estimate_intermediate_bounds(system, bounds, last[:: 1 + len(last) // SURVEYED])
    except SpecError:
        pass  # the search itself will meet the mistake


def _widen_by_random_walks(
    system: Interpreter, bounds: Bounds, starts: list[State], met: set[tuple[str, Any]]
) -> list[State]:
    """Make room for the states of random walks, as long as these find that more is needed.

    Each bound that they miss costs a program. So they take the actions that were taken least, keep
    within the constraint, and two of three branch off from a walk that has needed room.
    """
    chance, taken = random.Random(0), dict.fromkeys(system.actions, 1)
    seen: dict[State, None] = {}
    leading: dict[str, list[State]] = {}  # for each bound, the path on which it last grew
    extent, steps, idle = bounds.sizes_by_place(), 0, 0
    starts = [x for x in starts[:SAMPLE] if system.within(x)]
    for number in range(WALKS if starts else 0):
        if number % 3 and leading:
            before = chance.choice(list(leading.values())[-RECENT:])
            path = before[: chance.randint(len(before) // 2, len(before)) + 1]
        else:
            path = [chance.choice(starts)]
        for state in islice(path, len(path) - 1, WALK_STEPS):  # grows while it is read
            found = system.successor_tuples(state)
            steps, idle = steps + len(found), idle + 1
            new = [x for x in found if x[2] != state and x[2] not in seen]
            for action, _, target in sorted(new, key=lambda x: taken[x[0]] * chance.random()):
                seen[target] = None
                taken[action] += 1
                widen_for_state(system, bounds, target, met)
                if system.within(target):
                    path.append(target)
                    break
        wider = bounds.sizes_by_place()
        for place in wider:
            if wider[place] != extent.get(place):
                leading.pop(place, None)
                leading[place], idle = path, 0
        extent = wider
        if idle >= IDLE * min(len(taken), MANY_ACTIONS) or steps >= MOST_STEPS:
            break
    return list(seen)


def successor_states(system: Interpreter, state: State) -> list[State]:
    """The successors of a state that is to be expanded. **Errors** SpecError."""
    if not system.within(state):
        return []
    return [t.target for t in system.successors(state)]


def widen_for_state(
    system: Interpreter, bounds: Bounds, state: State, met: set[tuple[str, Any]]
) -> None:
    """Make room for a state, but for the values of fields that were ``met`` before."""
    whole = system.cells.cells_to_fields(cells_of(state))
    for f, value in zip(system.spec.fields, whole, strict=True):
        if (f.name, value) not in met:
            met.add((f.name, value))
            widen_for_value(f.sort, value, f.name, bounds, system.codec)


def values_by_field(system: Interpreter, states: Sequence[State]) -> dict[str, list[Any]]:
    """The values of each field in these states."""
    rows = cast("Sequence[tuple[Any, ...]]", states)
    if any(system.cells.is_split(f.name) for f in system.spec.fields):
        rows = list(map(system.cells.cells_to_fields, rows))
    return {f.name: list(map(itemgetter(i), rows)) for i, f in enumerate(system.spec.fields)}


def cells_of(state: State) -> tuple[Any, ...]:
    """A state of the interpreter, which is a tuple of cells."""
    return cast("tuple[Any, ...]", state)
