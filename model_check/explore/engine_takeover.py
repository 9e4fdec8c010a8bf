"""Start a breadth-first search in the interpreter, and switch to a faster engine if it is large.

Compiling for the faster engine takes longer than searching a small model. So the slow engine
begins, and periodically estimates how much work is left. It estimates in steps and not in seconds,
so that a run behaves the same on every machine. The clock decides only where steps are far slower
than usual.
"""

from __future__ import annotations

import math
import time
from collections.abc import Callable
from contextlib import suppress
from typing import NamedTuple

from ...spec.lang.errors import SpecError, Unsupported
from .breadth_first import BreadthFirstSearch, Orbit
from .property_checks import PropertyChecker
from .search import NO_LIMITS, Exploration, Limits, SearchContext, StopReason
from .system import System

__all__ = [
    "FIRST_LOOK_STEPS",
    "WORTH_STEPS",
    "BudgetedSearch",
    "FinishedByFasterEngine",
    "TakeoverResult",
    "estimate_steps_left",
    "search_switching_to_faster_engine",
    "search_within_budget",
]

WORTH_STEPS = 60_000
"""The faster engine is worth starting if this many steps are left. The interpreter takes a third of
a second for them."""

MAY_END = 3
"""The threshold is multiplied by this if a violation is expected, which may end the search early.
"""

WORTH_INITIAL = 30_000
"""With this many initial states, the faster engine starts at once."""

WORTH_S = 1.0
"""It also starts if this many seconds of processor time are left, once as many have been used."""

FIRST_LOOK_STEPS = 1_000
"""The first estimate is made after this many steps, the next after twice as many, and so on."""

FORESEE_STEPS = 2_500
FORESEE_DEPTH = 1_000
CAUTION = 2 / 3

Other = Callable[[SearchContext], Exploration]
"""The faster engine, which starts again in the time that is left. **Errors** Unsupported."""


def estimate_steps_left(found: Exploration, expected_states: int | None = None) -> float:
    """Estimate how many steps a breadth-first search has still to take.

    If a number of states is expected, each missing state takes the average number of steps so far.
    Otherwise, or when there are more states already, each frontier state does so and finds one more
    state. If the levels still grow, as many steps as so far are added, since they must shrink as
    well. If not, a third of that is added, since thin levels can go on for long.
    """
    expanded = found.states - found.frontier
    if expanded <= 0:
        return 0.0
    each = found.transitions / expanded
    if expected_states is not None and found.states <= expected_states:
        return each * max(0, expected_states - expanded)
    levels = found.levels[-3:-1]  # the last one is not complete
    grows = len(levels) < 2 or levels[-1] >= levels[-2]
    return 2 * each * found.frontier + found.transitions / (1 if grows else 3)


def estimate_steps_from_growth(found: Exploration) -> float:
    """Estimate the same from the growth rate of the levels, which reveals a large model far sooner.

    Level sizes mostly follow a bell curve. The estimate assumes that growth ends after half as many
    levels again. On small shipped models that tends to be too much, hence ``CAUTION``.
    """
    levels, expanded = found.levels[-4:-1], found.states - found.frontier
    depth = len(found.levels) - 1
    if not 5 <= depth <= FORESEE_DEPTH or found.transitions < FORESEE_STEPS:
        return 0.0
    growth = math.log(levels[-1] / levels[-3]) / 2
    ahead = min(depth, 30)
    times = sum(math.exp(growth * k * (1 - k / ahead)) for k in range(1, ahead + 1))
    return CAUTION * times * levels[-1] * found.transitions / expanded


class FinishedByFasterEngine(Exception):
    """The faster engine has finished the search."""

    def __init__(self, result: Exploration) -> None:
        super().__init__()
        self.result = result


class TakeoverResult(NamedTuple):
    """The result of a search, whether the faster engine produced it, and why that refused."""

    result: Exploration
    taken_over: bool
    refused: str | None


def search_switching_to_faster_engine(
    system: System,
    claims: PropertyChecker,
    other: Other,
    context: SearchContext | Limits = NO_LIMITS,
    *,
    expected_states: int | None = None,
    to_the_end: bool = False,
    orbit: Orbit | None = None,
) -> TakeoverResult:
    """Search breadth first, and switch to the engine ``other`` if much work is left.

    ``expected_states`` only affects which engine does the work. So does ``to_the_end``, which says
    that no violation is expected to end the search early.

    **Errors** RuntimeErrorFound when the specification has a run-time error.
    """
    search = _EngineSwitchingSearch(system, claims, context)
    search.other, search.expected_states, search.orbit = other, expected_states, orbit
    search.worth_steps = WORTH_STEPS * (1 if to_the_end else MAY_END)
    limits = search.limits
    search.foresees = (
        to_the_end and expected_states is None and limits == Limits(seconds=limits.seconds)
    )
    try:
        result = search.run()
    except FinishedByFasterEngine as taken:
        return TakeoverResult(taken.result, taken_over=True, refused=None)
    return TakeoverResult(result, taken_over=False, refused=search.refused)


def search_within_budget(
    system: System,
    claims: PropertyChecker,
    context: SearchContext | Limits,
    *,
    most_states: int,
    most_cpu_s: float = math.inf,
    most_steps: float = math.inf,
) -> Exploration | None:
    """Search breadth first, but give up and return None when a budget is exceeded, or when the
    growth of the levels shows that ``most_steps`` will be.

    This suits a faster engine that starts so quickly that no estimate is needed.
    **Errors** RuntimeErrorFound.
    """
    search = BudgetedSearch(system, claims, context)
    search.until_cpu_s = _thread_cpu_s() + most_cpu_s
    return search.run_within(most_states, most_steps)


def _thread_cpu_s() -> float:
    return getattr(time, "thread_time", time.process_time)()  # a browser has no threads


class _SearchBudgetExceeded(Exception):
    pass


class BudgetedSearch(BreadthFirstSearch):
    """The search of :func:`search_within_budget`."""

    most_states = most_steps = until_cpu_s = math.inf
    _depth = 0

    def run_within(self, most_states: int, most_steps: float) -> Exploration | None:
        self.most_states, self.most_steps = most_states, most_steps
        try:
            return self.run()
        except _SearchBudgetExceeded:
            return None

    def report_progress(self) -> None:
        found = self.result
        is_large = found.states > self.most_states or found.transitions > self.most_steps
        if found.transitions > self.most_steps / 20 and self._depth != len(found.levels):
            self._depth = len(found.levels)
            is_large |= estimate_steps_from_growth(found) > 3 * self.most_steps
        if is_large or (self.until_cpu_s < math.inf and _thread_cpu_s() > self.until_cpu_s):
            raise _SearchBudgetExceeded
        super().report_progress()


class _EngineSwitchingSearch(BreadthFirstSearch):
    other: Other
    worth_steps: int
    expected_states: int | None = None
    refused: str | None = None
    foresees = False
    _depth = 0
    _next_look_steps = FIRST_LOOK_STEPS
    _next_look_cpu_s = WORTH_S

    def explore(self) -> None:
        self._start_cpu_s = time.process_time()
        with suppress(SpecError):  # the search reports it, with its path
            if len(self.system.initial()) >= WORTH_INITIAL and self.limits.states is None:
                self._hand_over_to_faster_engine()
        super().explore()

    def report_progress(self) -> None:
        super().report_progress()
        if self.refused is not None:
            return
        if self.foresees and self._depth != len(self.result.levels):
            self._depth = len(self.result.levels)
            if estimate_steps_from_growth(self.result) >= WORTH_STEPS:
                self._hand_over_to_faster_engine()
        if self.result.transitions >= self._next_look_steps:
            self._next_look_steps = 2 * self.result.transitions
            self._hand_over_if_worthwhile(self.worth_steps)
        elif (used_s := time.process_time() - self._start_cpu_s) >= self._next_look_cpu_s:
            self._next_look_cpu_s = 2 * used_s
            self._hand_over_if_worthwhile(
                min(self.worth_steps, self.result.transitions * WORTH_S / used_s)
            )

    def _hand_over_if_worthwhile(self, worth_steps: float) -> None:
        """**Errors** FinishedByFasterEngine."""
        expected, most = self.expected_states, self.limits.states
        if expected is not None and most is not None:
            expected = min(expected, most)
        if estimate_steps_left(self.result, expected) >= worth_steps:
            self._hand_over_to_faster_engine()

    def _hand_over_to_faster_engine(self) -> None:
        """**Errors** FinishedByFasterEngine."""
        if self.refused is not None:
            return
        elapsed = self.elapsed_s()
        try:
            result = self.other(self.context)
        except Unsupported as reason:
            self.refused = str(reason)
            return
        if result.stopped is StopReason.TIME and result.states < self.result.states:
            return  # compiling used up the time; the next poll ends with the counts so far
        if result.stopped is StopReason.INTERRUPTED and result.states < self.result.states:
            raise KeyboardInterrupt
        result.seconds += elapsed
        raise FinishedByFasterEngine(result)
