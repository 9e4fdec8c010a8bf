"""Look for a counterexample to a subgoal in one small world after another.

A world without a counterexample has an unsat core: the lemmas that exclude one. The search tries
those as premises. But the core may only show that the world has no state, so it is passed on to
the author only if :meth:`WorldSearch.find_advisable_core` has ruled that out.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace
from typing import NamedTuple

from ...backends.fol import terms as t
from ...backends.fol.solver import SolverAnswer
from ..solving.handler_answers import Obstacle
from ..solving.queries import Query, QueryEncoder
from .fitting import FittedWorlds
from .goals import Subgoal
from .small_world import Bounds, SmallWorld

__all__ = ["SINGLE", "SMALL", "TINY", "Failure", "Judge", "WorldSearch"]

SINGLE, TINY, SMALL = Bounds(0, 1, 2), Bounds(0, 2, 2), Bounds(0, 3, 3)
REAL_WORLDS = {
    SINGLE: (Bounds(1, 1, 2),),
    TINY: (Bounds(2, 2, 2), Bounds(1, 2, 2), Bounds(3, 2, 4)),
    SMALL: (Bounds(1, 3, 4), Bounds(3, 3, 4), Bounds(4, 2, 4)),
}
"""Where a counterexample with real quorums is looked for. It takes four nodes to have a liar."""
EFFORT_PER_ROW_SQUARED = 750


class Failure(NamedTuple):
    """A subgoal that is not proved: a ``world`` refutes it, or it is undecided because of the
    ``obstacle``. ``needed`` are the lemmas from which it follows in a small world."""

    subgoal: Subgoal
    world: SmallWorld | None = None
    needed: tuple[str, ...] | None = None
    obstacle: Obstacle = Obstacle.LITTLE_EFFORT


class Judge(NamedTuple):
    """What the search needs to find counterexamples: the worlds that suit the protocol, and the
    test in plain Python."""

    fitted: FittedWorlds
    is_true: Callable[[Subgoal, SmallWorld], bool]


class WorldSearch:
    """The small worlds of one query. Without a ``judge``, they yield only cores. ``resources``
    converts an effort, and returns 0 once the time is up."""

    def __init__(
        self,
        encoder: QueryEncoder,
        query: Query,
        resources: Callable[[int], int],
        judge: Judge | None,
    ) -> None:
        self._encoder, self._query, self._resources, self._judge = encoder, query, resources, judge
        self._cores: dict[Subgoal, dict[Bounds, tuple[str, ...]]] = {}
        self._answers: dict[tuple[Subgoal, Bounds], SolverAnswer] = {}
        self.spurious: set[Subgoal] = set()
        """The subgoals with a model that is no counterexample in plain Python."""
        self.work = 0

    def look_in(self, bounds: Bounds, subgoal: Subgoal) -> Failure:
        """Solve a subgoal with the prover's own quorums. Those may be single nodes, so few messages
        show which lemmas it needs. Only a world with real quorums counts as a counterexample."""
        found = self.solve(bounds, subgoal)
        if found.world is not None and self._encoder.thresholds.sizes:
            return self._look_in_each(REAL_WORLDS[bounds], subgoal)
        return self._confirm(found)

    def look_in_fitted(self, failure: Failure, *, is_brief: bool) -> Failure:
        """Try the worlds that are fitted to the protocol. If the search ``is_brief``, do so only
        if the standard world, whose answer this is, seems to have no state."""
        if failure.world is not None or self._judge is None:
            return failure
        fitted = self._judge.fitted
        is_empty = failure.needed == () and fitted.has_other_sizes
        if is_brief and not is_empty and not fitted.begins_outside:
            return failure
        subgoal = failure.subgoal
        for bounds in [fitted.tiny] if is_brief else [fitted.tiny, fitted.small]:
            if (subgoal, bounds) not in self._answers:
                if (found := self._confirm(self.solve(bounds, subgoal))).world is not None:
                    return found
            if self._answers.get((subgoal, bounds)) is SolverAnswer.UNKNOWN:
                break  # the next world is larger
        return failure

    def _look_in_each(self, worlds: Iterable[Bounds], subgoal: Subgoal) -> Failure:
        found = (self._confirm(self.solve(x, subgoal)) for x in worlds if self._judge)
        return next((x for x in found if x.world is not None), Failure(subgoal))

    def _confirm(self, found: Failure) -> Failure:
        if found.world is None:
            return found
        if self._judge is not None:
            found.world.shrink()
            if self._judge.is_true(found.subgoal, found.world):
                return found
        self.spurious.add(found.subgoal)
        return Failure(found.subgoal)

    def solve(self, bounds: Bounds, subgoal: Subgoal) -> Failure:
        """Return the model or the core of one world. The model is not confirmed."""
        world, answer, resources = self._solve(bounds, subgoal)
        if answer is SolverAnswer.UNSATISFIABLE and world is not None:
            core = (*world.find_needed_lemmas(resources // 30 + 1),)
            self._cores.setdefault(subgoal, {})[bounds] = core
            return Failure(subgoal, None, core)
        return Failure(subgoal, world if answer is SolverAnswer.SATISFIABLE else None)

    def _solve(
        self, bounds: Bounds, subgoal: Subgoal
    ) -> tuple[SmallWorld | None, SolverAnswer, int]:
        if not (resources := self._resources(EFFORT_PER_ROW_SQUARED * bounds.rows**2)):
            return None, SolverAnswer.UNKNOWN, 0
        query = replace(self._query, goal=subgoal.simplified().formula)
        world = SmallWorld(self._encoder, self._encoder.query_to_named_assertions(query), bounds)
        answer, work = world.solve(resources)
        self.work, self._answers[subgoal, bounds] = self.work + work, answer
        return world, answer, resources

    def has_core(self, subgoal: Subgoal) -> bool:
        return subgoal in self._cores

    def find_advisable_core(self, subgoal: Subgoal) -> tuple[str, ...] | None:
        """Return the core of the last world that has a state in which all lemmas hold, the step is
        enabled, and the lemma's own premise is true."""
        premise = Subgoal(t.FALSE, subgoal.premises[:1])
        for bounds, core in reversed(self._cores.get(subgoal, {}).items()):
            if self._solve(bounds, premise)[1] is SolverAnswer.SATISFIABLE:
                return core
        return None
