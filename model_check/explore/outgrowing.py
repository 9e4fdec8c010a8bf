"""A search of all states that starts again by orbits once it turns out to be large."""

from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import replace

from ...spec.lang.errors import Unsupported
from .search import Exploration, Limits, Report, Stopped, Why

__all__ = ["by_states_or_orbits"]

COUNTED = 2_000_000
"""So many states are counted exactly. Below that, symmetry saves hardly more than it takes to
compile."""

Explore = Callable[[Limits, Report | None], Exploration]


def by_states_or_orbits(
    by_states: Explore,
    by_orbits: Explore,
    symmetric: Callable[[], bool],
    limits: Limits,
    report: Report | None,
) -> tuple[Exploration, bool]:
    """What is found, and whether it counts orbits. That depends on the number of states alone,
    unless time runs out. Only of a large model is it asked whether it is ``symmetric``, which may
    take seconds."""
    start_s = time.monotonic()

    def outgrown(found: Exploration) -> bool:
        return found.states > COUNTED and symmetric()

    def watch(found: Exploration) -> None:  # near a limit on states, threads would take turns
        if outgrown(found):
            raise Stopped(Why.STATES)
        if report is not None:
            report(found)

    def left() -> Limits:
        if limits.seconds is None:
            return limits
        return replace(limits, seconds=max(0.0, limits.seconds - (time.monotonic() - start_s)))

    first = by_states(limits, watch)
    if first.stopped in (Why.TIME, Why.INTERRUPTED) or not outgrown(first):
        return first, False
    first.expanded = ()  # which holds on to all states
    try:
        found, orbits = by_orbits(left(), report), True
    except Unsupported:
        found, orbits = by_states(left(), report), False
    except KeyboardInterrupt:  # while it was compiled
        found, orbits = Exploration(stopped=Why.INTERRUPTED), False
    behind = (len(found.findings), found.depth) < (len(first.findings), first.depth)
    if found.stopped and behind:
        found, orbits = replace(first, stopped=found.stopped), False
    return replace(found, seconds=time.monotonic() - start_s), orbits
