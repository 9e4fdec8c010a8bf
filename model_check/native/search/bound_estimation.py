"""Estimate from sampled states the bounds that native code needs for integers and collections.

If the search meets a larger value, it continues with wider bounds (:mod:`.widening_transfer`).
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
from ...support.time_limit import poll_deadline
from ..lower.adaptive_bounds import Bounds, widen_bounds_to_fit
from .intermediate_bounds import estimate_intermediate_bounds
from .level_preparation import forecast_remaining_work_ratio

__all__ = [
    "SAMPLE",
    "BoundExceeded",
    "as_cell_tuple",
    "choose_unroll_limit_to_raise",
    "estimate_bounds",
    "successor_states",
    "values_by_field",
    "widen_bounds_by_sampling_near_state",
    "widen_for_state",
]

SAMPLE = 100
"""The number of states sampled breadth first. Random walks add deeper ones."""
WALKS = 150
IDLE = 40
"""Walks end after this many states per action in a row have needed no wider bound."""
MANY_ACTIONS = 12
RECENT = 4
"""New walks branch off from the walks that widened the last few bounds."""
WALK_STEPS = 60
MOST_STEPS = 20_000
"""No further walk begins once this many steps have been computed."""
SURVEYED = 150
LONG = 1_000_000
"""From this many states on, a search that still grows is worth a program with unrolled loops."""


class BoundExceeded(Exception):
    """Native code has met a value beyond a bound. The search continues with a wider one."""

    def __init__(self, number: int) -> None:
        super().__init__(number)
        self.number = number


def choose_unroll_limit_to_raise(
    bounds: Bounds, levels: list[int], states: int, most: int | None = None
) -> int | None:
    """Return the number of the unrolling limit if the search is long enough to raise it."""
    number = bounds.unroll_limit_id_if_reached()
    if number is None or 4 * states < LONG or levels[-1] < max(levels[-100:]):
        return None
    # A search that will clearly be long does not wait, or it would optimise both programs.
    coming = states * forecast_remaining_work_ratio(levels, states, most)
    return number if states >= LONG or coming >= 4 * LONG else None


def widen_bounds_by_sampling_near_state(system: Interpreter, bounds: Bounds, state: State) -> None:
    """Widen the bounds for the values that occur near a state which exceeded one."""
    _widen_by_random_walks(system, bounds, [state], set())
    estimate_intermediate_bounds(
        system, bounds, [state, *successor_states(system, state)[:SURVEYED]]
    )


def estimate_bounds(system: Interpreter, bounds: Bounds) -> None:
    """Widen the bounds for the values in a sample of states, which is the same in every run."""
    met: set[tuple[str, Any]] = set()
    try:
        waiting = list(system.initial())
        if len(waiting) > 10 * SAMPLE:
            for name, column in values_by_field(system, waiting).items():
                sort = system.spec.field(name).sort
                for value in dict.fromkeys(column):
                    widen_bounds_to_fit(sort, value, name, bounds, system.codec)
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
        pass  # the search itself will report the error


def _widen_by_random_walks(
    system: Interpreter, bounds: Bounds, starts: list[State], met: set[tuple[str, Any]]
) -> list[State]:
    """Widen the bounds along random walks for as long as they keep growing; return the states.

    Each missed bound costs a compilation. So the walks prefer the least used actions and stay
    within the constraint, and two in three branch off from a walk that has widened a bound.
    """
    chance, taken = random.Random(0), dict.fromkeys(system.actions, 1)
    seen: dict[State, None] = {}
    leading: dict[str, list[State]] = {}  # for each bound, the path on which it last grew
    extent, steps, idle = bounds.bound_sizes_by_name(), 0, 0
    starts = [x for x in starts[:SAMPLE] if system.is_within_constraints(x)]
    for number in range(WALKS if starts else 0):
        if number % 3 and leading:
            before = chance.choice(list(leading.values())[-RECENT:])
            path = before[: chance.randint(len(before) // 2, len(before)) + 1]
        else:
            path = [chance.choice(starts)]
        for state in islice(path, len(path) - 1, WALK_STEPS):  # grows while it is read
            poll_deadline()
            found = system.successor_tuples(state)
            steps, idle = steps + len(found), idle + 1
            new = [x for x in found if x[2] != state and x[2] not in seen]
            for action, _, target in sorted(new, key=lambda x: taken[x[0]] * chance.random()):
                seen[target] = None
                taken[action] += 1
                widen_for_state(system, bounds, target, met)
                if system.is_within_constraints(target):
                    path.append(target)
                    break
        wider = bounds.bound_sizes_by_name()
        for place in wider:
            if wider[place] != extent.get(place):
                leading.pop(place, None)
                leading[place], idle = path, 0
        extent = wider
        if idle >= IDLE * min(len(taken), MANY_ACTIONS) or steps >= MOST_STEPS:
            break
    return list(seen)


def successor_states(system: Interpreter, state: State) -> list[State]:
    """Return the successors of a state; none outside the constraint. **Errors** SpecError."""
    poll_deadline()
    if not system.is_within_constraints(state):
        return []
    return [t.target for t in system.successors(state)]


def widen_for_state(
    system: Interpreter, bounds: Bounds, state: State, met: set[tuple[str, Any]]
) -> None:
    """Widen the bounds for a state's values, skipping those that were ``met`` before."""
    whole = system.cells.cells_to_fields(as_cell_tuple(state))
    for f, value in zip(system.spec.fields, whole, strict=True):
        if (f.name, value) not in met:
            met.add((f.name, value))
            widen_bounds_to_fit(f.sort, value, f.name, bounds, system.codec)


def values_by_field(system: Interpreter, states: Sequence[State]) -> dict[str, list[Any]]:
    """Return the values of each field in these states."""
    rows = cast("Sequence[tuple[Any, ...]]", states)
    if any(system.cells.is_split_by_record_class(f.name) for f in system.spec.fields):
        rows = list(map(system.cells.cells_to_fields, rows))
    return {f.name: list(map(itemgetter(i), rows)) for i, f in enumerate(system.spec.fields)}


def as_cell_tuple(state: State) -> tuple[Any, ...]:
    """Cast a state of the interpreter to the tuple of cells that it is."""
    return cast("tuple[Any, ...]", state)
