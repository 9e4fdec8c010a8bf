"""Breadth-first search in native code, with the same results as :mod:`...explore.breadth_first`.

The counts of states and transitions, the depth and the length of counterexamples equal those of the
interpreter, which replays the path to every finding.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from contextlib import AbstractContextManager
from dataclasses import replace
from functools import partial

from ...backends.interpret import Interpreter
from ...backends.symmetry import SymmetryGroup
from ...explore.property_checks import PropertyChecker, PropertyKind
from ...explore.search import (
    NO_LIMITS,
    Exploration,
    Finding,
    Limits,
    NativeLivenessCheck,
    SearchContext,
    StopReason,
)
from ...support.resources import NO_RESOURCES, Resources
from ...support.time_limit import polling
from ..lower.adaptive_bounds import BRIEF, INTERNED, Bounds
from ..lower.int_flow import find_int_flow_groups
from ..lower.interned.suitability import suits_interning
from ..machine.bounds_violation import BoundsViolation
from ..machine.cache import Cache
from ..machine.runtime import Code, CompiledProgram
from ..program.program_cache import NO_CACHE, ProgramCache, selected_property_names
from .bound_estimation import BoundExceeded, estimate_bounds
from .checkpoint import read_header
from .disk_store import prepare_directories
from .memory_budget import peak_resident_bytes
from .program_search import GeneratedProgramSearch
from .widening_transfer import SearchSnapshotForWidening

__all__ = ["explore_natively"]

FIGURES = (
    "states", "transitions", "depth", "initial", "outside", "levels", "frontier", "actions",
    "outside_at_least",
    "unreached", "vacuous",
)  # fmt: skip
"""The statistics that are kept from one attempt if the next is stopped before it gets as far."""


def explore_natively(
    system: Interpreter,
    claims: PropertyChecker,
    context: SearchContext | Limits = NO_LIMITS,
    *,
    code: Callable[[str], Code] = CompiledProgram,
    symmetry: SymmetryGroup | None = None,
    resources: Resources = NO_RESOURCES,
    checked: bool = False,
    make: Callable[..., GeneratedProgramSearch] | None = None,
    kept: Cache = NO_CACHE,
) -> Exploration:
    """Explore until all states are seen, a property is violated or a limit is reached.

    With ``keep_going``, the search is repeated without the violated properties until it finds no
    more. With ``symmetry``, one state of each orbit is explored: counts are then of orbits, while
    depths, verdicts and the lengths of counterexamples are those of the full state space. With
    ``checked``, the program tests that every packed value fits, which ``code`` must know too.
    ``make`` creates the search, and ``kept`` caches programs between runs. The checkpoint of a
    complete search stays if liveness is still to be checked.

    **Errors** RuntimeErrorFound for a run-time error of the specification; Unsupported for what
    this engine cannot do; BoundsViolation for a wrong program.
    """
    context = SearchContext.of(context)
    bounds = Bounds(find_int_flow_groups(system.inlined_spec))
    # Identifiers mean nothing to another process.
    interns = (
        resources.checkpoint is None and make is None and suits_interning(system.spec, symmetry)
    )
    programs = ProgramCache(system) if interns else ProgramCache(system, kept)
    if interns:
        bounds.capacity(INTERNED)
    elif not programs.load_sampled_bounds(bounds):
        try:
            with _within_time_limit(context, resources):
                estimate_bounds(system, bounds)
        except TimeoutError:
            return replace(_nothing_searched(claims), stopped=StopReason.TIME)
        bounds.equalise_related_int_bounds()
        programs.save_sampled_bounds(bounds)
    prepare_directories(resources)
    folder = resources.checkpoint
    if folder is not None and resources.resume:
        header = read_header(folder)
        bounds.restore(header.low, header.high, header.room, header.keys)
        bounds.patterns.restore(header.patterns)
    if folder is None and make is None and resources.disk is None:  # else it will be a long search
        bounds.capacity(BRIEF)
    start_s, peak_before = time.monotonic(), peak_resident_bytes()
    found: list[Finding] = []
    while True:
        result = search_with_widening(
            system, claims, context, code, bounds, symmetry, programs, resources, checked, make
        )
        found += result.findings
        if not context.keep_going or not result.halted:
            result.findings = found
            if (
                result.memory_bytes and (peak := peak_resident_bytes()) > peak_before
            ):  # so this search caused it
                result.memory_bytes = max(result.memory_bytes, peak)
            result.sifter = partial(
                _create_cycle_search, system, bounds, code, resources.memory_bytes
            )
            if context.keep_going:
                result.seconds = time.monotonic() - start_s
            return result
        broken = {f.name for f in found if f.kind is not PropertyKind.DEADLOCK}
        left = [name for name in selected_property_names(claims) if name not in broken]
        deadlock = claims.deadlock and not any(f.kind is PropertyKind.DEADLOCK for f in found)
        claims = PropertyChecker(system, left, deadlock=deadlock)


def _nothing_searched(claims: PropertyChecker) -> Exploration:
    return Exploration(unreached=claims.unsatisfied_reachability_properties)


def _within_time_limit(
    context: SearchContext, resources: Resources
) -> AbstractContextManager[None]:
    """Let the time limit stop sampling and compiling, unless a checkpoint is still to be saved."""
    return polling(context.deadline if resources.checkpoint is None else None)


def _create_cycle_search(
    system: Interpreter,
    bounds: Bounds,
    code: Callable[[str], Code],
    memory_bytes: int | None,
    found: Exploration,
    names: Sequence[str],
) -> NativeLivenessCheck:
    from .liveness import NativeCycleSearch  # noqa: PLC0415  # only for liveness

    return NativeCycleSearch(system, bounds, found, names, code, memory_bytes)


def search_with_widening(
    system: Interpreter,
    claims: PropertyChecker,
    context: SearchContext,
    code: Callable[[str], Code],
    bounds: Bounds,
    symmetry: SymmetryGroup | None,
    programs: ProgramCache,
    resources: Resources = NO_RESOURCES,
    checked: bool = False,
    make: Callable[..., GeneratedProgramSearch] | None = None,
) -> Exploration:
    """Search, and continue with wider bounds whenever one is exceeded.

    A program watches only a limited number of premises and ``@reachable`` properties. If others
    remain without a witness, they get another search.
    """
    reached: SearchSnapshotForWidening | None = None
    clock: tuple[float, Limits] | None = None
    search: GeneratedProgramSearch | None = None
    result = furthest = _nothing_searched(claims)
    start_s = time.monotonic()
    try:
        while True:
            try:
                with _within_time_limit(context, resources):
                    if search is not None:
                        search.widen_for_last_states()
                        clock = search.start_time_and_limits
                        for shard in search.shards:
                            shard.release_table()
                    search = (make or GeneratedProgramSearch)(
                        system,
                        claims,
                        context,
                        code=code,
                        bounds=bounds,
                        symmetry=symmetry,
                        programs=programs,
                        resources=resources,
                        checked=checked,
                    )
            except (TimeoutError, KeyboardInterrupt) as stop:
                why = StopReason.TIME if type(stop) is TimeoutError else StopReason.INTERRUPTED
                return replace(furthest, stopped=why, seconds=time.monotonic() - start_s)
            search.reached, search.start_time_and_limits = (
                reached,
                clock or search.start_time_and_limits,
            )
            try:
                result = search.run()
                break
            except BoundsViolation as error:
                raise error.with_span(search.source.span_of_line(error.line)) from None
            except BoundExceeded as narrow:
                bounds.widen(narrow.number)
                if search.result.states > furthest.states:
                    furthest = replace(
                        search.result,
                        unreached=claims.unsatisfied_reachability_properties,
                        vacuous=claims.invariants_with_unmet_premise,
                    )
                resources = replace(resources, resume=False)  # the checkpoint has the old keys
                claims = PropertyChecker(
                    system, selected_property_names(claims), deadlock=claims.deadlock
                )
            finally:
                reached = search.reached
    finally:
        if reached is not None:
            reached.disk.close()
    if result.stopped and not result.checkpoint and result.states < furthest.states:
        return replace(result, **{name: getattr(furthest, name) for name in FIGURES})
    unwatched = {*result.unreached, *result.vacuous}.difference(search.source.pending)
    full = len(search.source.pending) == search.source.MOST_PENDING
    if not (full and unwatched and result.complete):
        return result
    claims, resources = (
        PropertyChecker(system, unwatched),
        replace(resources, checkpoint=None, resume=False),
    )
    more = search_with_widening(
        system, claims, context, code, bounds, symmetry, programs, resources, checked, make
    )
    seen = unwatched.difference(more.unreached, more.vacuous)
    return replace(
        result,
        unreached=tuple(x for x in result.unreached if x not in seen),
        vacuous=tuple(x for x in result.vacuous if x not in seen),
        findings=[f for f in result.findings if more.complete and f.name not in seen],
        stopped=more.stopped,
        seconds=result.seconds + more.seconds,
    )
