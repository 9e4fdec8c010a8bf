"""The exhaustive searches of a sweep: the models as they are written, and a grid of instances."""

from __future__ import annotations

import heapq
import math
import time
from collections import deque
from collections.abc import Sequence
from dataclasses import replace
from itertools import islice

from ...spec.lang import model as expected
from ...spec.lang.errors import Unsupported
from ...spec.lang.model import Model
from ...spec.lang.nodes.description import is_cluster
from ...spec.lang.values import TotalOrder
from ..answers.expectation import outcome_of
from ..answers.verdict import ExitCode, Holds, Unknown, Verdict
from ..checking.check import check, raise_if_interrupted
from ..checking.compare import MOST_PERMUTATIONS, base_protocol_of
from ..checking.coverage import (
    find_smallest_covering_instance,
    measure_sampled_line_coverage,
    uncovered_locations_in_protocol_file,
)
from ..discovery.discover import FoundModel
from ..discovery.model_overrides import Overrides
from ..discovery.system_loading import Engine, build_transition_system
from ..explore.reachable import ReachableStates
from ..explore.search import Limits, StopReason
from .grid import GridPoint, InstanceGrid, explain_invalid_instance
from .strategy import (
    FIRST_TURN_S,
    TURN_GROWTH,
    Announce,
    PortfolioSearch,
    SearchAttempt,
    is_violation,
    naming_instance,
)

__all__ = ["DeclaredModelSearch", "InstanceGridSearch", "is_deliberately_failing_model"]

INTERPRETER_STATE_LIMIT = 5_000
"""A larger instance waits until the small ones are done, and is then searched in native code."""

COMPILATION_COST_STATES = 50_000
"""The cost of compiling to native code, as a number of interpreted states."""

COVERAGE_STATES = 1_500
COVERAGE_S = 1.0
"""The effort that is spent on finding the axes that the lines of a variant need."""


def is_deliberately_failing_model(model: Model, first: Model) -> bool:
    """Whether a model is expected to fail, in a file whose first model is not."""
    holding = expected.NoFailure
    return isinstance(first.expect, holding) and not isinstance(model.expect, holding)


class DeclaredModelSearch(PortfolioSearch):
    """Checks models exactly as ``check`` does, so that a sweep finds whatever that finds.

    ``completion`` has the sizes and constants that the models got from the command line.
    """

    name = "models"

    def __init__(self, models: Sequence[FoundModel], first: Model, completion: Overrides) -> None:
        super().__init__()
        self._first, self._completion = first, completion
        self._waiting = deque((found, FIRST_TURN_S) for found in models)

    @property
    def has_untried_models(self) -> bool:
        return self.next_time_slice_s() == FIRST_TURN_S

    def next_time_slice_s(self) -> float | None:
        return self._waiting[0][1] if self._waiting else None

    def search_for_time_slice(self, seconds: float, announce: Announce) -> SearchAttempt:
        found, turn_s = self._waiting[0]  # it stays owed if the turn is interrupted
        model = found.model
        announce(model.name)
        with naming_instance(found, self._completion):
            verdict = check(model, limits=Limits(seconds=seconds))
        self._waiting.popleft()
        outcome = outcome_of(verdict, model.expect)
        failed = not isinstance(verdict, Unknown) and outcome.code is not ExitCode.HOLDS
        failed |= is_violation(verdict) and not is_deliberately_failing_model(model, self._first)
        if isinstance(verdict, Unknown) and verdict.why in (
            StopReason.TIME,
            StopReason.INTERRUPTED,
        ):
            self._waiting.append((found, turn_s * TURN_GROWTH))
        note = ", as expected" if outcome.as_expected and not isinstance(verdict, Holds) else ""
        attempt = SearchAttempt(self.name, found, self._completion, model, verdict, failed, note)
        self.attempts[id(found)] = attempt
        return attempt


class InstanceGridSearch(PortfolioSearch):
    """Searches the instances of a grid, the cheapest first.

    An instance is checked once its immediate predecessors in the grid are done; their state counts
    are used to estimate its cost. ``skipped`` has the points that are not valid instances.
    """

    def __init__(self, name: str, origin: FoundModel, grid: InstanceGrid) -> None:
        super().__init__()
        self.name, self.grid, self.origin = name, grid, origin
        self.verdicts: dict[GridPoint, Verdict] = {}
        self.skipped: dict[GridPoint, str] = {}
        start = tuple(axis.low for axis in grid.axes)
        self._waiting = sorted((FIRST_TURN_S, 0.0, GridPoint(start, x)) for x in grid.networks)
        self._done: dict[GridPoint, int] = {}  # the number of states of each
        self._needed_axes: set[str] | None = None

    @property
    def verified_points(self) -> list[GridPoint]:
        return [point for point, verdict in self.verdicts.items() if isinstance(verdict, Holds)]

    @property
    def has_checked_required_instances(self) -> bool:
        return set(self.grid.largest_requested_points()) <= {*self.verified_points, *self.skipped}

    def next_time_slice_s(self) -> float | None:
        return self._waiting[0][0] if self._waiting else None

    def search_for_time_slice(self, seconds: float, announce: Announce) -> SearchAttempt | None:
        grid, done = self.grid, self._done
        turn_s, cost, point = heapq.heappop(self._waiting)
        model, below = (
            grid.build_model_at_point(point),
            list(grid.adjacent_points_in_direction(point, -1)),
        )
        states = max((done[p] for p in below), default=0)
        if reason := explain_invalid_instance(model):
            self.skipped[point] = reason
            if self.name == "liveness" and not self.notes:  # the table lists those of safety
                self.notes.append(f"Liveness skipped instances such as {model.name}: {reason}")
            if not self._are_smaller_instances_skipped(below):
                self._mark_done_and_queue_larger(point, states)
            return None
        announce(model.name)
        if point in self.verdicts:
            states = max(states, INTERPRETER_STATE_LIMIT)
        with naming_instance(self.origin, grid.model_overrides_at(point)):
            verdict = _check_instance_choosing_engine(model, seconds, states)
        attempt = SearchAttempt(
            self.name,
            self.origin,
            grid.model_overrides_at(point),
            model,
            verdict,
            is_violation(verdict),
        )
        before, states = self.verdicts.get(point), verdict.evidence.states
        if before is None or not isinstance(verdict, Unknown) or states > before.evidence.states:
            self.verdicts[point], self.attempts[point] = verdict, attempt
        match verdict:
            case Unknown(why=StopReason.STATES):
                self._prioritise_axes_needed_for_coverage()
                heapq.heappush(
                    self._waiting, (turn_s, self._estimate_log_state_count(point, states), point)
                )
            case Unknown(why=StopReason.TIME):
                heapq.heappush(self._waiting, (turn_s * TURN_GROWTH, cost, point))
            case Unknown(why=why) if why is not StopReason.NOTHING:
                pass
            case _:
                self._mark_done_and_queue_larger(point, states)
        return attempt

    def _are_smaller_instances_skipped(self, below: Sequence[GridPoint]) -> bool:
        """Whether the two layers below a skipped point were skipped too, and nothing is owed."""
        further = [q for p in below for q in self.grid.adjacent_points_in_direction(p, -1)]
        settled = all(
            p in self.skipped or p in self._done for p in self.grid.largest_requested_points()
        )
        return bool(further) and settled and all(p in self.skipped for p in (*below, *further))

    def _mark_done_and_queue_larger(self, point: GridPoint, states: int) -> None:
        self._done[point] = states
        for above in self.grid.adjacent_points_in_direction(point, 1):
            if all(p in self._done for p in self.grid.adjacent_points_in_direction(above, -1)):
                heapq.heappush(
                    self._waiting, (FIRST_TURN_S, self._estimate_log_state_count(above), above)
                )

    def _prioritise_axes_needed_for_coverage(self) -> None:
        """Once instances get expensive, grow first the axes that a variant's own lines need."""
        if self._needed_axes is None:
            self._needed_axes = (
                find_axes_needed_for_coverage(self.grid) if self.name == "exhaustive" else set()
            )
            self._waiting = sorted(
                (turn_s, cost - self._needed_axis_priority_bonus(point), point)
                for turn_s, cost, point in self._waiting
            )

    def _needed_axis_priority_bonus(self, point: GridPoint) -> int:
        steps = zip(self.grid.axes, point.values, strict=True)
        return sum(4 * min(2, x - a.low) for a, x in steps if a.name in (self._needed_axes or ()))

    def _estimate_log_state_count(self, point: GridPoint, least: int = 0) -> float:
        """Return the logarithm of an estimated state count.

        Each step along an axis also adds 1, so that an axis without effect does not take all the
        time.
        """
        grid, done = self.grid, self._done
        below = list(grid.adjacent_points_in_direction(point, -1))
        growth = (
            done[p] ** 2 / (done[q] + 1)
            for p in below
            for q in grid.adjacent_points_in_direction(p, -1)
            if done[q]
        )
        guess = max(least, *(done[p] for p in below), min(growth, default=0))
        guess += 1_000 if guess < INTERPRETER_STATE_LIMIT else COMPILATION_COST_STATES
        return math.log2(guess) + sum(point.values) - self._needed_axis_priority_bonus(point)


def find_axes_needed_for_coverage(grid: InstanceGrid, seconds: float = COVERAGE_S) -> set[str]:
    """Return the axes that must grow before a variant reaches all the lines of its own file."""
    model = grid.build_model_at_point(
        GridPoint(tuple(axis.low for axis in grid.axes), grid.networks[0])
    )
    if base_protocol_of(model.protocol) is None or explain_invalid_instance(model):
        return set()
    until_s, system = time.monotonic() + seconds, build_transition_system(model, Engine.INTERPRET)
    verdict = raise_if_interrupted(check(model, limits=Limits(states=COVERAGE_STATES)))
    if not isinstance(verdict, Holds):
        return set()  # a line that only a sample misses is no evidence about the axes
    visits = ReachableStates(
        system.initial(), system.successors, within=system.is_within_constraints
    )
    states = [
        x.state
        for x in islice(visits, 10 * COVERAGE_STATES)
        if system.is_within_constraints(x.state)
    ]
    words = [
        word.partition("=")[0].removeprefix("--")
        for place in uncovered_locations_in_protocol_file(
            model, measure_sampled_line_coverage(model, system, states, search=False)
        )
        for word in (
            find_smallest_covering_instance(model, place.span, until_s=until_s) or ""
        ).split()
    ]
    return {axis.name for axis in grid.axes if axis.name in words}


def _check_instance_choosing_engine(model: Model, seconds: float, least: int) -> Verdict:
    limits, orbits = Limits(seconds=seconds), model.symmetry is not False
    free = (size for sort, size in model.sizes.items() if not issubclass(sort, TotalOrder))
    few = math.prod(map(math.factorial, free)) <= MOST_PERMUTATIONS
    if least >= INTERPRETER_STATE_LIMIT and is_cluster(model.protocol):
        return check(model, limits=limits)  # with its reductions and its small network
    if least >= INTERPRETER_STATE_LIMIT:
        try:
            return check(replace(model, symmetry=orbits), engine=Engine.NATIVE, limits=limits)
        except Unsupported:
            pass
    else:
        limits = replace(limits, states=INTERPRETER_STATE_LIMIT)
    return check(replace(model, symmetry=orbits and few), limits=limits)
