"""Search a TLA+ model, and make sure that its VIEW and its SYMMETRY have hidden no violation."""

from __future__ import annotations

import gc
import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from typing import NamedTuple

from ...explore.property_checks import PropertyChecker
from ...explore.search import StopReason
from ...support.resources import Resources
from ...tla.evaluate.registers import REGISTERS
from ...tla.evaluate.values import Value
from ...tla.evaluate.work_budget import (
    DeadlineReached,
    limit_time,
)
from ...tla.system import TlaSystem
from .base import discard_checkpoint
from .tla_print_output import PrintOutput
from .tla_search import (
    EVALUATOR,
    ModuleSearcher,
    SearchOutcome,
    keep_largest_cross_check_sample,
)

__all__ = ["ReducedSearch", "search_with_reductions", "state_budget_without_view"]

REPEATED_STEPS, REPEATED_DEPTH = 20_000, 1_000
"""A native search under a VIEW is repeated in TLC's order, up to this many steps and levels."""
VIEW_FACTOR, VIEW_ALLOWANCE = 4, 10_000
"""A search that confirms one under a VIEW may find this many times the states, and this many
more."""
NATIVE_FACTOR, NATIVE_ALLOWANCE, SHALLOW = 50, 8_000_000, 100
"""In native code it may also find that many times the states, up to the allowance, because the
alternative is the evaluator, which is hundreds of times slower. That needs a first search of at
most SHALLOW levels: a hidden history grows with the depth."""

WORTH_RELEASING = 200_000
"""The states of a search whose memory is worth a garbage collection."""
WORTH_IMAGES = 5_000
"""From this many states on, :mod:`...native.tla.search.symmetry_closure` may save a search."""


class ReducedSearch(NamedTuple):
    """The outcome of a search, and what is known about the soundness of its reductions."""

    outcome: SearchOutcome
    registers: dict[Value, Value]
    """TLC's registers after the search."""
    exited: bool
    """Whether ``TLCSet("exit", TRUE)`` ended it."""
    rests_on_view: bool
    asymmetric_line: str = ""
    """The first line that may distinguish the values that SYMMETRY permutes."""
    checked_images: bool = False
    """Whether the states that reach that line were expanded under every permutation."""
    unreduced: SearchOutcome | None = None
    """The search without SYMMETRY that such a line has made necessary."""

    def describe_symmetry_doubts(self) -> Iterator[str]:
        if self.asymmetric_line:
            yield f"{self.asymmetric_line} may tell the values of SYMMETRY apart"
        if self.checked_images:
            yield "so the states that reach it were expanded under every permutation"
        if self.unreduced is not None:
            states = self.unreduced.found.states
            yield f"so {states:,} states were searched without it; --symmetry takes it on trust"


def search_with_reductions(
    searcher: ModuleSearcher, system: TlaSystem, claims: PropertyChecker, output: PrintOutput
) -> ReducedSearch:
    """Check the safety properties. A SYMMETRY that cannot be shown sound is followed by a search
    without it, unless the settings trust it."""
    resources, formulas = searcher.plan.resources, system.formulas
    resumes_second = bool(formulas.group) and _resumes_search_without_symmetry(resources)
    with output.emitting_prints_on_runtime_error():
        outcome = searcher.search(system, claims, None if resumes_second else resources)
    if resumes_second and outcome.found.stopped:
        outcome.found.checkpoint = str(resources.checkpoint)
    rests_on_view = formulas.view_may_merge_states
    if rests_on_view and outcome.found.complete and not outcome.found.findings:
        outcome, rests_on_view = _confirm_view(searcher, outcome)
    exited = outcome.ordered is not None and outcome.ordered.exited
    line = formulas.locate_asymmetry() if formulas.group and outcome.found.complete else ""
    search = ReducedSearch(outcome, dict(REGISTERS), exited, rests_on_view, line)
    if not line or searcher.settings.symmetry is True:
        return search
    if not resumes_second and _confirm_symmetry_by_closure(searcher, outcome):
        return search._replace(checked_images=True)
    discard_checkpoint(searcher.plan, outcome.found)
    return _confirm_without_symmetry(searcher, search, replace(resources, resume=resumes_second))


def state_budget_without_view(states: int) -> int:
    return VIEW_FACTOR * states + VIEW_ALLOWANCE


def _confirm_view(searcher: ModuleSearcher, first: SearchOutcome) -> tuple[SearchOutcome, bool]:
    """Return the outcome to report, and whether it holds only if the VIEW is sound.

    Of the states that a VIEW merges, only the first is explored. Native code and depth-first search
    have their own orders, so make sure that TLC's order finds no violation either.
    """
    found, formulas, plan = first.found, first.system.formulas, searcher.plan
    if first.engine == EVALUATOR:
        return first if plan.is_breadth_first else _confirm_in_tlc_order(searcher, first), True
    is_sound = not _doubts_symmetry(searcher, first.system)
    if not (hidden := formulas.rival_variables if is_sound else formulas.hidden_variables):
        return first, True  # all orders agree
    if found.transitions <= REPEATED_STEPS and found.depth <= REPEATED_DEPTH:
        return _confirm_in_tlc_order(searcher, first), True
    _release_states(first)
    system = searcher.build_system(symmetry=is_sound, also_shown=hidden)
    budget = state_budget_without_view(found.states * (1 if is_sound else 1 + len(formulas.group)))
    if found.depth <= SHALLOW and plan.resources.memory_bytes is None:
        budget += min(NATIVE_FACTOR * found.states, NATIVE_ALLOWANCE)
    second = searcher.with_state_limit(budget).search(system, searcher.make_checker(system))
    again = second.found
    again.seconds = found.seconds = found.seconds + again.seconds
    if again.findings:
        discard_checkpoint(plan, found)
        note = "the VIEW hides this violation in some orders of the search"
        return second._replace(note=note), True
    if again.stopped is StopReason.STATES or _doubts_symmetry(searcher, system):
        system = searcher.build_system(symmetry=True)
        discard_checkpoint(plan, found)
        third = searcher.search_in_tlc_order(system, searcher.make_checker(system))
        note = "the result under this VIEW may depend on the order of the search"
        return third._replace(note=note), True
    found = replace(found, stopped=again.stopped, stopped_by=again.stopped_by)
    return second._replace(system=first.system, found=found), not again.complete


def _confirm_in_tlc_order(searcher: ModuleSearcher, first: SearchOutcome) -> SearchOutcome:
    """Repeat a search in TLC's order, and return that outcome if it differs."""
    found, system = first.found, searcher.build_system(symmetry=True)
    bounded = searcher.with_state_limit(state_budget_without_view(found.states))
    second = bounded.search_in_tlc_order(system, PropertyChecker(system, ()))
    if second.found.complete and set(second.found.expanded) == set(found.expanded):
        return first._replace(ordered=second.ordered)  # the very same states have been checked
    second = searcher.search_in_tlc_order(system, searcher.make_checker(system))
    again = second.found
    agrees = again.levels == found.levels if found.levels else again.states == found.states
    if not again.findings and (again.stopped or agrees):
        found = replace(found, stopped=again.stopped, stopped_by=again.stopped_by)
        return first._replace(found=found, ordered=second.ordered)
    discard_checkpoint(searcher.plan, found)
    again.seconds += found.seconds
    return second._replace(note="the result under this VIEW depends on the order of the search")


def _doubts_symmetry(searcher: ModuleSearcher, system: TlaSystem) -> bool:
    return searcher.settings.symmetry is not True and bool(system.formulas.locate_asymmetry())


def _confirm_symmetry_by_closure(searcher: ModuleSearcher, first: SearchOutcome) -> bool:
    """Try to do without a second search, unless that is short or liveness needs it anyway."""
    found = first.found
    confirm, start_s = found.confirm_symmetry, time.monotonic()
    if not confirm or found.states < WORTH_IMAGES or found.findings or first.system.liveness:
        return False
    is_confirmed = False
    with suppress(DeadlineReached), limit_time(searcher.context.deadline.left_s):
        is_confirmed = confirm()
    found.seconds += time.monotonic() - start_s
    return is_confirmed


def _confirm_without_symmetry(
    searcher: ModuleSearcher, search: ReducedSearch, resources: Resources
) -> ReducedSearch:
    """Search again without SYMMETRY, for the verdict. Unless that finds a violation, the counts
    stay those with SYMMETRY, which are TLC's."""
    first = search.outcome
    _release_states(first)
    system = searcher.build_system(symmetry=False)
    second = searcher.search(system, searcher.make_checker(system), resources)
    found, again = first.found, second.found
    result = replace(again if again.findings else found, checkpoint=again.checkpoint)
    result.stopped, result.stopped_by = again.stopped, again.stopped_by
    result.seconds = found.seconds + again.seconds
    keep_largest_cross_check_sample(result, found, again)
    outcome = second.after(first)._replace(system=first.system, found=result)
    return search._replace(outcome=outcome, unreduced=second)


def _release_states(outcome: SearchOutcome) -> None:
    """Free the memory of a large search before the next, unless liveness checking needs it."""
    found = outcome.found
    if found.states >= WORTH_RELEASING and not outcome.system.liveness:
        found.expanded, found.confirm_symmetry = (), None
        gc.collect()  # the kernel and its callbacks refer to each other


def _resumes_search_without_symmetry(resources: Resources) -> bool:
    """Whether the checkpoint to resume is one of the search that confirms a doubtful SYMMETRY. The
    smaller search before it is then run again."""
    if resources.checkpoint is None or not resources.resume:
        return False
    from ...native.search.checkpoint import read_header  # noqa: PLC0415  # only for `resume`

    return read_header(resources.checkpoint).generator.get("symmetry") is False
