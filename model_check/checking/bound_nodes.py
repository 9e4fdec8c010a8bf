"""``bound`` for node code, whose formula has a variable for every message that might be sent.

Such a formula is often too large after a few steps, although those steps send few messages. So it
gets a short turn, and searches of states finish the check: the reduced one covers any number of
steps if it ends, and breadth-first search gives a shortest counterexample.
"""

from __future__ import annotations

import time
from collections.abc import Collection
from contextlib import suppress
from dataclasses import replace
from functools import partial

from ...spec.lang.errors import Unsupported
from ...spec.lang.model import Model
from ..answers.evidence import ReportOnlyDetails
from ..answers.phrases import pluralise
from ..answers.verdict import Holds, Unknown, Verdict, Violated, violations_of
from ..explore.search import Limits, Report, StopReason
from ..native.search.memory_budget import resident_memory_bytes
from ..support.resources import Resources
from ..support.time_limit import Deadline
from .bound import NOT_SHORTEST, check_bounded
from .check import RuntimeErrorWithTrace, check

__all__ = ["check_bounded_cluster"]

FORMULA_S, FORMULA_BYTES = 5.0, 200 << 20
"""The formula's first turn."""
REDUCED_WORK = 6_000_000
"""About as long."""
MOST_STATES = 50_000_000
"""Beyond this many states, the formula has the rest of the time."""


def check_bounded_cluster(
    model: Model,
    steps: int,
    deadline: Deadline,
    *,
    memory_bytes: int | None = None,
    report: Report | None = None,
    requested: Collection[str] = (),
) -> Verdict:
    """The arguments and errors are those of :func:`.bound.check_bounded`."""
    start_s, room = time.monotonic(), resident_memory_bytes() + FORMULA_BYTES
    solve = partial(
        check_bounded, model, steps, deadline=deadline, report=report, requested=requested
    )
    first = solve(seconds=deadline.cap(FORMULA_S), memory_bytes=min(room, memory_bytes or room))
    evidence = first.evidence
    names = [x.name for x in evidence.properties]
    is_open = isinstance(first, Unknown) and first.why in (StopReason.TIME, StopReason.MEMORY)
    is_long = isinstance(first, Violated) and evidence.search.endswith(NOT_SHORTEST)
    if (
        not (is_open or is_long)
        or not names
        or deadline.left_s == 0
        or evidence.remarks.interrupted
    ):
        return first
    safety = replace(model, properties=names, deadlock=False, fairness=(), expect=None)
    search = partial(
        check,
        safety,
        deadline=deadline,
        report=report,
        resources=Resources(memory_bytes=memory_bytes),
    )
    found: Verdict | None = None
    with suppress(RuntimeErrorWithTrace, Unsupported):  # the error may lie beyond the bound
        if is_open:
            found = search(limits=Limits(seconds=deadline.left_s), most_work=REDUCED_WORK)
    if found is None or not (isinstance(found, Holds) or found.evidence.remarks.interrupted):
        found = search(limits=Limits(depth=steps + 1, states=MOST_STATES, seconds=deadline.left_s))
    seen = found.evidence
    if isinstance(found, Unknown) and found.why is not StopReason.DEPTH:
        if found.why in (StopReason.STATES, StopReason.MEMORY):
            return solve(seconds=deadline.left_s, memory_bytes=memory_bytes)
        return first if is_long else Unknown(replace(evidence, stopped_by=""), found.why)
    # The last level's steps are tried too, so a violation may lie just beyond the bound.
    violations = tuple(x for x in violations_of(found) if x.counterexample.steps <= steps)
    steps = min([steps, *(x.counterexample.steps for x in violations)])
    extent = pluralise(seen.states, seen.states_or_orbits_label)
    evidence = replace(
        evidence,
        bounds=replace(evidence.bounds, steps=steps),
        search=f"bounded, {seen.search}",
        engine=seen.engine,
        states=seen.states,
        cross_checked=seen.cross_checked,
        seconds=time.monotonic() - start_s,
        stopped_by="",
        remarks=ReportOnlyDetails(
            notes=(f"the formula grew large, so a search of {extent} took over",)
        ),
    )
    if violations:
        return Violated(evidence, violations)
    if skipped := [x for x in requested if x not in names]:
        return Unknown(replace(evidence, stopped_by=", ".join(skipped)), StopReason.UNSUPPORTED)
    return Holds(evidence)
