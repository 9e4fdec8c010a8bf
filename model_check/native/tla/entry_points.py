"""The calls by which the driver hands a TLA+ model to native code."""

from __future__ import annotations

import gc
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import TypeVar

from ....spec.lang.errors import Unsupported
from ...explore.ltl_tableau import Ltl
from ...explore.property_checks import PropertyChecker
from ...explore.search import (
    Exploration,
    LimitReached,
    NativeLivenessCheck,
    NativeLivenessResult,
    SearchContext,
    SimulationSettings,
)
from ...support.resources import NO_RESOURCES, Resources
from ...tla.evaluate.evaluator import Evaluator
from ...tla.evaluate.work_budget import check_deadline
from ...tla.postconditions import PossibleFormulaWitnessFinder
from ...tla.system import TlaSystem
from ..search.disk_store import prepare_directories
from ..search.memory_budget import total_memory_bytes
from .compile.python_to_terms import TermTranslator
from .heap import NotCompilable
from .kernel_calls import KernelRunner
from .search.packing import PackingSearch

__all__ = ["confirm_assumption_natively", "run_random_walks_natively", "search_natively"]

T = TypeVar("T")
MOST_BYTES = 1 << 38
LEAST_BYTES = 1 << 26


def memory_budget(resources: Resources) -> int:
    return min(resources.memory_bytes or MOST_BYTES, total_memory_bytes())


def confirm_assumption_natively(
    machine: Evaluator, assumption: Callable[[], object], resources: Resources
) -> bool:
    """Whether native code finds an assumption true. **Errors** DeadlineReached."""
    with suppress(NotCompilable, MemoryError):
        return KernelRunner(
            TermTranslator(machine.x), memory_budget(resources), check_deadline
        ).confirms_assumption(assumption)
    return False


def run_random_walks_natively(
    system: TlaSystem,
    claims: PropertyChecker,
    walks: SimulationSettings,
    context: SearchContext,
    *,
    witnesses: PossibleFormulaWitnessFinder | None,
) -> Exploration:
    """Take random walks, and validate the result. **Errors** Unsupported, RuntimeErrorFound."""
    from .search.walks import NativeWalks  # noqa: PLC0415  # only for `simulate`

    def create(room: int) -> NativeWalks:
        return NativeWalks(system, claims, walks, context, room, witnesses)

    with _raising_unsupported_if_not_compilable():
        return _create_retrying_with_less_memory(create, NO_RESOURCES).run()


def search_natively(
    system: TlaSystem,
    claims: PropertyChecker,
    context: SearchContext,
    *,
    resources: Resources,
    liveness: bool,
) -> Exploration:
    """Search breadth first, and validate the result. With ``liveness``, the result has a sifter.

    **Errors** Unsupported, RuntimeErrorFound; UsageError and CheckpointError for the directories.
    """
    prepare_directories(resources)
    with _raising_unsupported_if_not_compilable():
        search = _create_search(system, claims, context, resources, liveness)
        result = search.run()
    if liveness and search.graph is not None:
        result.sifter = lambda *_: _create_liveness_check(search)
    elif liveness:
        result.expanded = ()  # which lets the memory of this search go
        result.sifter = lambda *_: _create_liveness_check_with_new_search(system, resources)
    return result


def _create_search(
    system: TlaSystem,
    claims: PropertyChecker,
    context: SearchContext,
    resources: Resources,
    keeps_graph: bool,
) -> PackingSearch:
    def create(room: int) -> PackingSearch:
        return PackingSearch(
            system,
            claims,
            context,
            resources=resources,
            room=room,
            keeps_graph=keeps_graph,
        )

    return _create_retrying_with_less_memory(create, resources)


def _create_retrying_with_less_memory(create: Callable[[int], T], resources: Resources) -> T:
    """Call ``create`` with the memory budget, or with less if the system refuses that much."""
    room = memory_budget(resources)
    while True:
        try:
            return create(room)
        except MemoryError:
            room //= 4
            if room < LEAST_BYTES:
                raise NotCompilable("so little memory") from None
        gc.collect()  # releases what the attempt has got


@contextmanager
def _raising_unsupported_if_not_compilable() -> Iterator[None]:
    try:
        yield
    except NotCompilable as reason:
        raise Unsupported(f"native code cannot take {reason}; the engine interpret can") from None


def _create_liveness_check(search: PackingSearch) -> NativeLivenessCheck:
    from .search.liveness import NativeLiveness  # noqa: PLC0415  # only for liveness

    return NativeLiveness(search)


def _create_liveness_check_with_new_search(
    system: TlaSystem, resources: Resources
) -> NativeLivenessCheck:
    """A search that was resumed or used the disk has no graph, so search again in memory."""
    in_memory = Resources(threads=resources.threads, memory_bytes=resources.memory_bytes)
    made: list[NativeLivenessCheck] = []

    def find_cycles(formulas: frozenset[Ltl], poll: Callable[[], None]) -> NativeLivenessResult:
        if not made:
            gc.collect()
            claims = PropertyChecker(system, ())
            with _raising_unsupported_if_not_compilable():
                search = _create_search(
                    system, claims, SearchContext(report=lambda _: poll()), in_memory, True
                )
                search.may_use_disk = False
                found = search.run()
            if found.stopped is not None:
                raise LimitReached(found.stopped, found.stopped_by)
            made.append(_create_liveness_check(search))
        return made[0](formulas, poll)

    return find_cycles
