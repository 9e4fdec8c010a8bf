"""Breadth-first search by machine code, with the answers of :mod:`...explore.breadth_first`.

States, transitions, depth and the length of counterexamples are those of the interpreter, which has
the last word wherever something is found: the path to it is run again there.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial

from ...backends.interpret import Interpreter
from ...backends.symmetry import SymmetryGroup
from ...explore.property_checks import PropertyChecker, PropertyKind
from ...explore.resources import NO_RESOURCES, Resources
from ...explore.search import (
    NO_LIMITS,
    Exploration,
    Finding,
    Limits,
    NativeLivenessCheck,
    Report,
)
from ..lower.bounds import BRIEF, Bounds
from ..lower.int_flow import find_int_flow_groups
from ..machine.bounds_violation import BoundsViolation
from ..machine.cache import Cache
from ..machine.runtime import Code, Compiled
from ..program.programs import NO_CACHE, ProgramCache, selected_properties
from .bound_estimation import BoundExceeded, estimate_bounds
from .carry_over import PartialSearch
from .checkpoint import read_header
from .disk import prepare_directories
from .memory import peak_bytes
from .program_search import ProgramSearch

__all__ = ["native"]

FIGURES = (
    "states", "transitions", "depth", "initial", "outside", "levels", "frontier", "actions",
    "outside_at_least",
    "unreached", "vacuous",
)  # fmt: skip
"""What stays true of an attempt when the next one is stopped before it has come as far."""


def native(
    system: Interpreter,
    claims: PropertyChecker,
    limits: Limits = NO_LIMITS,
    *,
    keep_going: bool = False,
    report: Report | None = None,
    code: Callable[[str], Code] = Compiled,
    symmetry: SymmetryGroup | None = None,
    resources: Resources = NO_RESOURCES,
    checked: bool = False,
    make: Callable[..., ProgramSearch] | None = None,
    kept: Cache = NO_CACHE,
) -> Exploration:
    """Explore until everything is seen, a claim breaks (unless ``keep_going``) or a limit is met.

    To keep going is to search again without the claims that are broken, until there are no more.
    With ``symmetry`` one state of each orbit is explored: counts are then of orbits, and depths,
    verdicts and the lengths of counterexamples those of all states. ``checked``, the program tests
    that what it packs has room, which ``code`` must know too. ``make`` makes the search itself.
    Programs are ``kept`` from one run to the next, if there is where. The checkpoint of a complete
    search stays if the long run is yet to be judged.

    **Errors** RuntimeErrorFound when the specification makes a mistake at run time; Unsupported for
    what this engine cannot do; BoundBroken for a program that is wrong.
    """
    programs = ProgramCache(system, kept)
    bounds = Bounds(find_int_flow_groups(system.inlined))
    if not programs.load_sampled_bounds(bounds):
        estimate_bounds(system, bounds)
        bounds.equalise_related_ints()
        programs.save_sampled_bounds(bounds)
    folder, earlier_s = resources.checkpoint, prepare_directories(resources)
    if folder is not None and resources.resume:
        header = read_header(folder)
        bounds.restore(header.low, header.high, header.room, header.keys)
        bounds.patterns.restore(header.patterns)
    if folder is None and make is None and resources.disk is None:  # else it is to be a long one
        bounds.capacity(BRIEF)
    start_s, peak_before = time.monotonic(), peak_bytes()
    found: list[Finding] = []
    while True:
        left_s = limits.seconds
        if left_s is not None:
            left_s = max(0.0, left_s - (time.monotonic() - start_s))
        rest = replace(limits, seconds=left_s)
        result = search_with_widening(
            system, claims, rest, report, code, bounds, symmetry, programs, resources, checked, make
        )
        found += result.findings
        if not keep_going or not result.halted:
            result.findings, result.earlier_s = found, earlier_s
            if result.memory_bytes and (peak := peak_bytes()) > peak_before:  # so it is our own
                result.memory_bytes = max(result.memory_bytes, peak)
            result.sifter = partial(
                _create_cycle_search, system, bounds, code, resources.memory_bytes
            )
            if keep_going:
                result.seconds = time.monotonic() - start_s
            return result
        broken = {f.name for f in found if f.kind is not PropertyKind.DEADLOCK}
        left = [name for name in selected_properties(claims) if name not in broken]
        deadlock = claims.deadlock and not any(f.kind is PropertyKind.DEADLOCK for f in found)
        claims = PropertyChecker(system, left, deadlock=deadlock)


def _create_cycle_search(
    system: Interpreter,
    bounds: Bounds,
    code: Callable[[str], Code],
    memory_bytes: int | None,
    found: Exploration,
    names: Sequence[str],
) -> NativeLivenessCheck:
    from .liveness import NativeCycleSearch  # noqa: PLC0415  # for the long run

    return NativeCycleSearch(system, bounds, found, names, code, memory_bytes)


def search_with_widening(
    system: Interpreter,
    claims: PropertyChecker,
    limits: Limits,
    report: Report | None,
    code: Callable[[str], Code],
    bounds: Bounds,
    symmetry: SymmetryGroup | None,
    programs: ProgramCache,
    resources: Resources = NO_RESOURCES,
    checked: bool = False,
    make: Callable[..., ProgramSearch] | None = None,
) -> Exploration:
    """Search, and go on with wider bounds as often as they are too narrow. A program awaits
    only so many premises and reachable states; any others that are not seen get another search."""
    reached: PartialSearch | None = None
    clock: tuple[float, Limits] | None = None
    result = furthest = Exploration()
    try:
        while True:
            search = (make or ProgramSearch)(
                system,
                claims,
                limits,
                report=report,
                code=code,
                bounds=bounds,
                symmetry=symmetry,
                programs=programs,
                resources=resources,
                checked=checked,
            )
            search.reached, search.clock = reached, clock or search.clock
            try:
                result = search.run()
                break
            except BoundsViolation as error:
                raise error.with_span(search.source.span_of_line(error.line)) from None
            except BoundExceeded as narrow:
                bounds.widen(narrow.number)
                if search.result.states > furthest.states:
                    furthest = replace(
                        search.result, unreached=claims.unreached, vacuous=claims.vacuous
                    )
                resources = replace(resources, resume=False)  # the checkpoint has the old keys
                search.widen_for_last_states()
                for shard in search.shards:
                    shard.release_table()
                claims = PropertyChecker(
                    system, selected_properties(claims), deadlock=claims.deadlock
                )
            finally:
                reached, clock = search.reached, search.clock
    finally:
        if reached is not None:
            reached.disk.close()
    if result.stopped and not result.checkpoint and result.states < furthest.states:
        return replace(result, **{name: getattr(furthest, name) for name in FIGURES})
    unwatched = {*result.unreached, *result.vacuous}.difference(search.source.pending)
    full = len(search.source.pending) == search.source.MOST_PENDING
    if not (full and unwatched and result.complete):
        return result
    if limits.seconds is not None:
        limits = replace(limits, seconds=max(0.0, limits.seconds - result.seconds))
    claims, resources = (
        PropertyChecker(system, unwatched),
        replace(resources, checkpoint=None, resume=False),
    )
    more = search_with_widening(
        system, claims, limits, report, code, bounds, symmetry, programs, resources, checked, make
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
