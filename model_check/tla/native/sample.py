"""Chooses the states of a native search that the evaluator cross-checks."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import chain, islice, zip_longest
from random import Random

from .kernel import layout as at
from .probes import Probe

__all__ = ["choose_sample"]

FEWEST, MOST = 6, 48
BUDGET = 1_200_000
"""The sample has this much estimated work in the evaluator, within those two numbers of states."""
STEP_COST = 4_000
"""The work of comparing one successor, in the unit of the cost of a term."""
STATES_FOR_ONE_MORE = 250_000
"""The evaluator is up to some thousand times slower than the kernel."""


def choose_sample(probe: Probe) -> list[int]:
    """Numbers of stored states, the most telling first: an initial one, a deepest one, one that
    enables each action, then in turn ancestors of that deepest one, initial, deepest and random
    ones. How many they are depends only on the model and on the counts of the search."""
    found = probe.search.found
    states = len(found.states)
    if not states:
        return []
    last = sum(found.levels[:-1]) if sum(found.levels) >= states else sum(found.levels)
    draw = Random(states)
    size = min(states, base_size(probe) + len(probe.search.first_enabled))

    def some(first: int, end: int, count: int) -> list[int]:
        return draw.sample(range(first, end), min(end - first, count))

    path = [states - 1]
    while len(path) <= size // 8 and path[-1] >= found.initial:
        path.append(found.parents[path[-1]])
    ends = zip_longest(path, some(0, found.initial, size // 8), some(last, states, size // 6))
    mixed = zip_longest(chain.from_iterable(ends), some(0, states, size))
    candidates = chain((0, states - 1), witnesses(probe), chain.from_iterable(mixed))
    return list(islice(dict.fromkeys(v for v in candidates if v is not None), size))


def base_size(probe: Probe) -> int:
    search = probe.search
    states = len(search.found.states)
    cost = search.cost + STEP_COST * (1 + search.found.transitions // max(search.expanded, 1))
    return min(max(BUDGET // cost, FEWEST), MOST) + states // STATES_FOR_ONE_MORE


def witnesses(probe: Probe) -> Iterator[int]:
    """For each action that was taken, a state of the first level that enables it."""
    search = probe.search
    for (first, end), level in sorted(
        {v: search.level_of(v[0]) for v in search.first_enabled.values()}.items()
    ):
        wanted = {a for a, where in search.first_enabled.items() if where == (first, end)}
        search.set_levels(level, level + 1)
        start, batch = first, 1
        while wanted and start < end:
            count = min(batch, end - start)
            if probe.expand(start, count):
                enabling = dict(probe.actions())
                yield from (start + enabling[a] for a in sorted(wanted & enabling.keys()))
                wanted -= enabling.keys()
                batch = min(4 * batch, at.LANES)
            elif count > 1:
                batch = count // 2
                continue
            start += count
