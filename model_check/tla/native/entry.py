"""The calls by which the driver hands a TLA+ model to native code."""

from __future__ import annotations

import gc
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Any

from ....spec.lang.errors import Unsupported
from ...explore.claims import Claims
from ...explore.resources import Resources
from ...explore.search import (
    ActionCount,
    Exploration,
    Finding,
    Limits,
    MistakeFound,
    Report,
    Sift,
    Suspects,
    Walks,
)
from ...explore.temporal import Ltl
from ...native.search.memory import machine_bytes
from ..errors import EvaluationError
from ..evaluate.haste import on_time
from ..evaluate.machine import Machine
from ..search import Found
from ..system import TlaState, TlaSystem
from .heap import Unfit
from .runner import Runner
from .search import Column
from .validated import ValidatedSearch

__all__ = ["confirm_natively", "search_natively", "walk_natively"]

MOST_BYTES = 1 << 38
LEAST_BYTES = 1 << 26


def memory_budget(resources: Resources) -> int:
    return min(resources.memory_bytes or MOST_BYTES, machine_bytes())


def confirm_natively(
    machine: Machine, assumption: Callable[[], object], resources: Resources
) -> bool:
    """Whether native code finds an assumption true. **Errors** Overdue."""
    with suppress(Unfit, MemoryError):
        return Runner(machine.x, memory_budget(resources), on_time).confirms(assumption)
    return False


def walk_natively(
    system: TlaSystem,
    claims: Claims,
    walks: Walks,
    limits: Limits,
    *,
    keep_going: bool,
    report: Report | None,
    cache: bool,
) -> Exploration:
    """**Errors** Unsupported."""
    raise Unsupported("native code cannot take random walks in TLA+; the engine interpret can")


def search_natively(
    system: TlaSystem,
    claims: Claims,
    limits: Limits,
    *,
    keep_going: bool,
    report: Report | None,
    resources: Resources,
    cache: bool,
    liveness: bool,
) -> Exploration:
    """Search breadth first, and validate the result. **Errors** Unsupported, MistakeFound."""
    if resources.disk or resources.checkpoint or resources.fingerprint is not None:
        raise Unsupported("--disk, --checkpoint and --fingerprint are not for TLA+ modules")
    formulas = system.formulas
    settings = {
        "limits": limits,
        "invariants": [c for c in formulas.invariants if c.name in claims.invariants],
        "step_claims": [c for c in formulas.step_claims if c.name in claims.step_invariants],
        "deadlock": claims.deadlock,
        "keep_going": keep_going,
        "edges": liveness,
        "symmetry": bool(formulas.group),
        "report": None if report is None else lambda found: report(_counts_of(found)),
    }
    try:
        search = _allocate(system.machine, resources, settings)
        try:
            found = search.run()
        except EvaluationError as error:
            states = search.here()
            raise MistakeFound(error, system.path_through(states) if states else None) from error
    except Unfit as reason:
        raise Unsupported(f"native code cannot take {reason}; the engine interpret can") from None
    if formulas.group:
        formulas.order_dependent_lines |= search.arbitrary()
    result = _counts_of(found)
    result.findings = [
        Finding(b.kind, b.claim.name if b.claim else "deadlock", system.path_through(b.path))
        for b in found.broken
    ]
    result.halted = bool(found.broken) and not keep_going
    result.cross_checked, result.not_cross_checked = found.cross_checked, found.not_cross_checked
    result.expanded = Column(search.heap, lambda v: TlaState(found.states[v], search.level_of(v)))
    if result.states:
        result.last_path = lambda: system.path_through(found.path(len(found.states) - 1))
    if liveness:
        result.sifter = lambda *_: _sift(system, search, result.expanded)
    return result


def _allocate(machine: Machine, resources: Resources, settings: dict[str, Any]) -> ValidatedSearch:
    room = memory_budget(resources)
    while True:
        try:
            return ValidatedSearch(room, resources.threads, machine, **settings)
        except MemoryError:  # the system does not grant so much address space
            room //= 4
            if room < LEAST_BYTES:
                raise Unfit("so little memory") from None
        gc.collect()  # releases what the attempt has got


def _counts_of(found: Found) -> Exploration:
    counts = zip(found.labels, found.taken, found.enabled, found.discovered, strict=True)
    return Exploration(
        states=len(found.states),
        transitions=found.transitions,
        depth=len(found.levels),
        initial=found.initial,
        outside=found.outside,
        levels=found.levels,
        actions={label.name: ActionCount(*numbers) for label, *numbers in counts},
        stopped=found.stopped,
        seconds=found.seconds,
        cut=found.cut,
    )


def _sift(system: TlaSystem, search: ValidatedSearch, states: Sequence[Any]) -> Sift:
    from .liveness import Cycles  # noqa: PLC0415  # only for liveness

    cycles = Cycles(search, system.reader, system.fairness[0])

    def sift(formulas: frozenset[Ltl], _: Callable[[], None]) -> Suspects:
        part = next(cycles.suspects(formulas), None)
        if part is None:
            return Suspects(True, ())
        if part is search.found:
            return Suspects(True, states, states)
        return Suspects(True, [TlaState(values) for values in part.states], states)

    return sift
