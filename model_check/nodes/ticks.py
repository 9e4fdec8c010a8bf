"""A tick of the cluster model, as steps of single nodes.

A tick changes every node, and the reduced search changes one at a time. So the nodes pass a barrier
together: each advances its own time, then each sees that all have, and then each resumes. A node
takes no other step in between, so no message goes back in time.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from ...spec.lang.nodes.roles import Timing

__all__ = ["RUNNING", "Countdowns", "Stage", "is_next", "may_enter"]

STAGES = 3


class Stage(NamedTuple):
    """Where a node is in a tick: 0 outside, 1 after its advance by ``ms``, 2 after everyone's."""

    number: int = 0
    ms: int = 0

    def following(self) -> Stage:
        return Stage((self.number + 1) % STAGES)


RUNNING = Stage()


def may_enter(left: Stage, entered: Stage, every: Sequence[Stage]) -> bool:
    """Whether a node may go from one stage to the next: no node is behind, or in another tick."""
    return left == entered or all(x in (left, entered) for x in every)


def is_next(left: Stage, node: int, every: Sequence[Stage]) -> bool:
    """Whether the search takes a step of a node that has left a stage. The steps of a barrier
    commute with all others, so it takes them in the order of the nodes, and no other in between."""
    if left == every[node]:
        return all(x == left for x in every)
    return left not in every[:node]


class Countdowns(NamedTuple):
    """A node's part of the fields ``waits`` and ``deadlines``: pairs of a timer and a time."""

    waits: frozenset[tuple[object, int]] = frozenset()
    deadlines: frozenset[tuple[object, int]] = frozenset()

    def after_changes(
        self, timing: Timing, stopped: Iterable[object], started: Sequence[tuple[object, int]]
    ) -> Countdowns:
        gone, pause = set(stopped), timing.pause_ms
        waits, deadlines = (frozenset(x for x in each if x[0] not in gone) for each in self)
        if pause is not None:
            deadlines |= {(timer, 2 * max(ms, 0) + pause) for timer, ms in started}
        return Countdowns(waits | {x for x in started if x[1] > 0}, deadlines)

    def after_time(self, ms: int) -> Countdowns | None:
        """Return None if a timer would miss its deadline."""
        if any(left < ms for _, left in self.deadlines):
            return None
        return Countdowns(
            frozenset((timer, left - ms) for timer, left in self.waits if left > ms),
            frozenset((timer, left - ms) for timer, left in self.deadlines),
        )
