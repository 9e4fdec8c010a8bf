"""A round of all shards: room for it, the work itself, and its figures."""

from __future__ import annotations

from collections.abc import Sequence
from operator import add

from ...explore.search import (
    Exploration,
)
from ..machine.interface import NEVER, Meta, Status
from .memory import MemoryBudget
from .store import Shard
from .thread_pool import ShardThreads

__all__ = [
    "admit_candidates",
    "balance_round",
    "expand_round",
    "record_counts",
    "reserve_next_batch",
    "update_statistics",
    "used_bytes",
]

FEW = 500
"""Fewer states are not worth waking other threads for."""
FULL = 0.99
MOST_SENT = 1 << 20
"""Records that a shard sends in one round."""


def balance_round(shards: Sequence[Shard], most: int, spare: int) -> None:
    """Let the next round end for all at about the same time: each expands the same part of what it
    has left, so many states at most. Boxes that were full are doubled, if bytes are to spare."""
    first, rounds = shards[0], max(s.unexpanded_count for s in shards) // most + 1
    for shard in shards:
        shard.meta[Meta.BUDGET] = shard.unexpanded_count // rounds + 1
    box, words = 2 * first.box, 2 * len(first.boxes)
    full = any(s.meta[Meta.FULLEST] > FULL * s.box for s in shards)
    if (
        full
        and box * (len(shards) - 1) <= MOST_SENT
        and 8 * words < min(spare, used_bytes(shards)) / 2
    ):
        boxes = first.code.allocate(words)
        for shard in shards:
            shard.attach_outboxes(boxes, box)


def expand_round(
    shards: Sequence[Shard], team: ShardThreads, limit: int | None
) -> tuple[Shard, Status] | None:
    """One round, storing no more states than the limit; the first shard that has met something."""
    if sum(s.unexpanded_count for s in shards) < FEW:
        team = ShardThreads(1)
    return (
        _expand_and_exchange(shards, team)
        if _far_from_limit(shards, limit)
        else _expand_sequentially(shards, limit)
    )


def _expand_and_exchange(
    shards: Sequence[Shard], team: ShardThreads
) -> tuple[Shard, Status] | None:
    """Let all shards expand some states and take over what the others have found for them."""
    for shard in shards:
        shard.meta[Meta.LIMIT] = NEVER
    for shard, status in zip(shards, _expand_in_parallel(shards, team), strict=True):
        if status not in (Status.EDGE, Status.GROW):
            return shard, status
    if len(shards) > 1:
        took = team.run_each(Shard.drain_inboxes, shards)
        for shard, status in zip(shards, took, strict=True):
            if status is not Status.EDGE:
                return shard, status
    return None


def _expand_in_parallel(shards: Sequence[Shard], team: ShardThreads) -> list[Status]:
    """Where it is safe, freezing is left to the threads that are done first."""
    if len(shards) == 1 or not all(s.past for s in shards):
        return team.run_each(Shard.expand, shards)
    chores = iter([s.compression_task() for s in shards])

    def expand(shard: Shard) -> Status:
        status = shard.expand(freezing=False)
        for chore in chores:
            chore()
        return status

    return team.run_each(expand, shards)


def _expand_sequentially(shards: Sequence[Shard], limit: int | None) -> tuple[Shard, Status] | None:
    """The same, one shard after the other: no state is stored beyond the limit."""
    for shard in shards:
        _set_state_quota(shard, shards, limit)
        for other in shards:
            other.clear_outboxes()
        status = shard.expand()
        if status not in (Status.EDGE, Status.GROW):
            return shard, status
        for other in shards:
            if other is not shard:
                _set_state_quota(other, shards, limit)
                status = other.drain_inboxes()
                if status is not Status.EDGE:
                    return other, status
    return None


def _set_state_quota(shard: Shard, shards: Sequence[Shard], limit: int | None) -> None:
    """Let a shard store as many states as the limit allows all of them."""
    left = NEVER if limit is None else limit - sum(s.inside_count for s in shards)
    shard.meta[Meta.LIMIT] = shard.inside_count + left


def _far_from_limit(shards: Sequence[Shard], limit: int | None) -> bool:
    if limit is None:
        return True
    number = len(shards)
    if number == 1:
        return False
    # Each may find as many on its own as it could be sent.
    reach = sum(int(s.meta[Meta.ROOM]) - s.count + number * s.box for s in shards)
    return limit - sum(s.inside_count for s in shards) > reach


def reserve_next_batch(
    shards: Sequence[Shard], team: ShardThreads, budget: MemoryBudget, other_bytes: int = 0
) -> bool:
    """Make room for one more batch in each shard, and return whether the budget allows it.
    ``other_bytes`` are in use besides the shards."""

    def spare_bytes() -> int:
        return budget.remaining_bytes(used_bytes(shards) + other_bytes)

    if len(shards) > 1 and any(s.needs_growth for s in shards):
        # They fill alike, and all grow at once, each within its share: else the others wait.
        share = spare_bytes() // len(shards)
        team.run_each(lambda s: s.try_grow(s.used_bytes() + share, early=True), shards)
    return spare_bytes() >= 0 and all(
        s.try_grow(s.used_bytes() + spare_bytes()) for s in shards if s.needs_growth
    )


def update_statistics(result: Exploration, shards: Sequence[Shard], inside_before: int) -> None:
    """Update the statistics of a search from the counters of its shards."""
    stored, inside = sum(s.count for s in shards), sum(s.inside_count for s in shards)
    result.outside = stored - inside
    result.frontier = stored - sum(s.expanded_count for s in shards)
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


def admit_candidates(
    shards: Sequence[Shard], team: ShardThreads, limit: int | None
) -> list[Status]:
    """Judge the candidates of each shard; under a limit in turn, until one stops."""
    if limit is None:
        statuses = team.run_each(lambda shard: shard.admit_candidates(), shards)
    else:
        statuses = []
        for shard in shards:
            _set_state_quota(shard, shards, limit)
            statuses.append(shard.admit_candidates())
            if statuses[-1] is not Status.EDGE:
                break
    return statuses


def used_bytes(shards: Sequence[Shard]) -> int:
    """Bytes in use."""
    return sum(s.used_bytes() for s in shards)
