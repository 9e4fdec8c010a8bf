"""A round of all shards: room for it, the work itself, and its figures."""

from __future__ import annotations

from collections.abc import Sequence
from operator import add

from ...explore.search import (
    Exploration,
)
from ..machine.interface import NEVER, Meta, Status
from .memory import Budget
from .store import Shard
from .team import Team

__all__ = ["account", "expand", "fits", "pace", "record_counts", "settle", "used"]

FEW = 500
"""Fewer states are not worth waking other threads for."""
FULL = 0.99
MOST_SENT = 1 << 20
"""Records that a shard sends in one round."""


def pace(shards: Sequence[Shard], most: int, spare: int) -> None:
    """Let the next round end for all at about the same time: each expands the same part of what it
    has left, so many states at most. Boxes that were full are doubled, if bytes are to spare."""
    first, rounds = shards[0], max(s.left for s in shards) // most + 1
    for shard in shards:
        shard.meta[Meta.BUDGET] = shard.left // rounds + 1
    box, words = 2 * first.box, 2 * len(first.boxes)
    full = any(s.meta[Meta.FULLEST] > FULL * s.box for s in shards)
    if full and box * (len(shards) - 1) <= MOST_SENT and 8 * words < min(spare, used(shards)) / 2:
        boxes = first.code.memory(words)
        for shard in shards:
            shard.share(boxes, box)


def expand(shards: Sequence[Shard], team: Team, limit: int | None) -> tuple[Shard, Status] | None:
    """One round, storing no more states than the limit; the first shard that has met something."""
    if sum(s.left for s in shards) < FEW:
        team = Team(1)
    return _together(shards, team) if _far_from_limit(shards, limit) else _one_by_one(shards, limit)


def _together(shards: Sequence[Shard], team: Team) -> tuple[Shard, Status] | None:
    """Let all shards expand some states and take over what the others have found for them."""
    for shard in shards:
        shard.meta[Meta.LIMIT] = NEVER
    for shard, status in zip(shards, _expanded(shards, team), strict=True):
        if status not in (Status.EDGE, Status.GROW):
            return shard, status
    if len(shards) > 1:
        took = team.each(Shard.collect, shards)
        for shard, status in zip(shards, took, strict=True):
            if status is not Status.EDGE:
                return shard, status
    return None


def _expanded(shards: Sequence[Shard], team: Team) -> list[Status]:
    """Where it is safe, freezing is left to the threads that are done first."""
    if len(shards) == 1 or not all(s.past for s in shards):
        return team.each(Shard.expand, shards)
    chores = iter([s.freezing() for s in shards])

    def expand(shard: Shard) -> Status:
        status = shard.expand(freezing=False)
        for chore in chores:
            chore()
        return status

    return team.each(expand, shards)


def _one_by_one(shards: Sequence[Shard], limit: int | None) -> tuple[Shard, Status] | None:
    """The same, one shard after the other: no state is stored beyond the limit."""
    for shard in shards:
        _allow(shard, shards, limit)
        for other in shards:
            other.empty_boxes()
        status = shard.expand()
        if status not in (Status.EDGE, Status.GROW):
            return shard, status
        for other in shards:
            if other is not shard:
                _allow(other, shards, limit)
                status = other.collect()
                if status is not Status.EDGE:
                    return other, status
    return None


def _allow(shard: Shard, shards: Sequence[Shard], limit: int | None) -> None:
    """Let a shard store as many states as the limit allows all of them."""
    left = NEVER if limit is None else limit - sum(s.inside for s in shards)
    shard.meta[Meta.LIMIT] = shard.inside + left


def _far_from_limit(shards: Sequence[Shard], limit: int | None) -> bool:
    if limit is None:
        return True
    number = len(shards)
    if number == 1:
        return False
    # Each may find as many on its own as it could be sent.
    reach = sum(int(s.meta[Meta.ROOM]) - s.count + number * s.box for s in shards)
    return limit - sum(s.inside for s in shards) > reach


def fits(shards: Sequence[Shard], team: Team, budget: Budget, other_bytes: int = 0) -> bool:
    """Make room for one more batch in each shard, and return whether the budget allows it.
    ``other_bytes`` are in use besides the shards."""

    def spare() -> int:
        return budget.left(used(shards) + other_bytes)

    if len(shards) > 1 and any(s.tight for s in shards):
        # They fill alike, and all grow at once, each within its share: else the others wait.
        share = spare() // len(shards)
        team.each(lambda s: s.grown(s.used() + share, early=True), shards)
    return spare() >= 0 and all(s.grown(s.used() + spare()) for s in shards if s.tight)


def account(result: Exploration, shards: Sequence[Shard], inside_before: int) -> None:
    """Update the statistics of a search from the counters of its shards."""
    stored, inside = sum(s.count for s in shards), sum(s.inside for s in shards)
    result.outside = stored - inside
    result.frontier = stored - sum(s.expanded for s in shards)
    counts, *others = (s.action_counts() for s in shards)
    for other in others:
        counts = [*map(add, counts, other)]
    record_counts(result, inside, inside_before, counts)


def record_counts(result: Exploration, inside: int, inside_before: int, counts: list[int]) -> None:
    """Record the number of states within the constraint, now and when the level began, and the
    counts of each action in the layout of :meth:`.Shard.action_counts`."""
    result.states = inside
    new = inside - inside_before
    if new and result.depth == len(result.levels):
        result.levels.append(0)
    if new:
        result.levels[-1] = new
    number = len(counts) // 3
    for i, count in enumerate(result.actions.values()):
        count.transitions, count.enabled_in, count.discovered = counts[i::number]
    result.transitions = sum(counts[: len(result.actions)])


def settle(shards: Sequence[Shard], team: Team, limit: int | None) -> list[Status]:
    """Judge the candidates of each shard; under a limit in turn, until one stops."""
    if limit is None:
        statuses = team.each(lambda shard: shard.settle(), shards)
    else:
        statuses = []
        for shard in shards:
            _allow(shard, shards, limit)
            statuses.append(shard.settle())
            if statuses[-1] is not Status.EDGE:
                break
    return statuses


def used(shards: Sequence[Shard]) -> int:
    """Bytes in use."""
    return sum(s.used() for s in shards)
