"""Run one round of expansion on all shards: reserve memory, expand, and update the statistics."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import ExitStack
from operator import add

from ...explore.search import (
    Exploration,
)
from ..machine.interface import NEVER, Meta, Status
from .memory_budget import MemoryBudget
from .store import Shard
from .thread_pool import ShardThreads

__all__ = [
    "admit_candidates",
    "balance_next_round_size",
    "choose_stopped_shard",
    "expand_round",
    "record_state_and_action_counts",
    "try_reserve_memory_for_batch",
    "update_statistics",
    "used_bytes",
]

FEW = 500
"""A round with fewer states runs on one thread."""
FEWEST_SHARED = 1 << 12
"""If a state limit leaves each shard fewer new states, the shards take turns."""
FULL = 0.99
MOST_SENT = 1 << 20
"""The most records that a shard sends in one round."""


def balance_next_round_size(shards: Sequence[Shard], most: int, spare: int) -> None:
    """Size the next round so that all shards finish it at about the same time.

    Each expands the same fraction of its remaining states, and at most ``most``. Outboxes that were
    full are doubled if there is memory to spare.
    """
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
    """Run one round within the state limit, and return the first shard that stopped, if any."""
    if sum(s.unexpanded_count for s in shards) < FEW:
        team = ShardThreads(1)
    if limit is None:
        return _expand_and_exchange(shards, team)
    quota = _share_of_remaining_states(shards, limit)
    if len(shards) == 1 or quota < max(FEWEST_SHARED, 2 * shards[0].most_new):
        return _expand_sequentially(shards, limit)
    with ExitStack() as stack:
        for shard in shards:
            stack.enter_context(shard.pausing_after(quota))
        return _expand_and_exchange(shards, team)


def _expand_and_exchange(
    shards: Sequence[Shard], team: ShardThreads
) -> tuple[Shard, Status] | None:
    """Let all shards expand some states, and then insert the successors that they received."""
    for shard in shards:
        shard.meta[Meta.LIMIT] = NEVER
    stopped = choose_stopped_shard(shards, _expand_in_parallel(shards, team))
    if stopped is None and len(shards) > 1:
        return choose_stopped_shard(shards, team.run_each(Shard.drain_inboxes, shards))
    return stopped


def choose_stopped_shard(
    shards: Sequence[Shard], statuses: Sequence[Status]
) -> tuple[Shard, Status] | None:
    """Return the first shard that has stopped, and why. A finding goes before a limit: its state is
    stored, so a search that is resumed after the limit would not check it again."""
    pairs = zip(shards, statuses, strict=False)
    stopped = [pair for pair in pairs if pair[1] not in (Status.EDGE, Status.GROW)]
    return min(stopped, key=lambda pair: pair[1] in (Status.STATES, Status.DEPTH), default=None)


def _expand_in_parallel(shards: Sequence[Shard], team: ShardThreads) -> list[Status]:
    """Expand in all shards. Where it is safe, the threads that finish first do the compression."""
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
    """Run a round one shard after another, so that no state is stored beyond the limit."""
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
    """Let a shard store as many states as remain of the limit for all shards."""
    left = NEVER if limit is None else limit - sum(s.within_constraint_count for s in shards)
    shard.meta[Meta.LIMIT] = shard.within_constraint_count + left


def _share_of_remaining_states(shards: Sequence[Shard], limit: int) -> int:
    """Return how many states each shard may find itself, so that the limit holds even if every
    record that it is sent is a new state."""
    left = limit - sum(s.within_constraint_count for s in shards)
    return left // len(shards) - (len(shards) - 1) * shards[0].box


def try_reserve_memory_for_batch(
    shards: Sequence[Shard], team: ShardThreads, budget: MemoryBudget, other_bytes: int = 0
) -> bool:
    """Make room for one more batch in each shard, and return whether the budget allows it.
    ``other_bytes`` are in use besides the shards."""

    def spare_bytes() -> int:
        return budget.remaining_bytes(used_bytes(shards) + other_bytes)

    if len(shards) > 1 and any(s.needs_growth for s in shards):
        # Shards fill at the same rate. All grow together, so that none has to wait for another.
        share = spare_bytes() // len(shards)
        team.run_each(lambda s: s.try_grow(s.used_bytes() + share, early=True), shards)
    return spare_bytes() >= 0 and all(
        s.try_grow(s.used_bytes() + spare_bytes()) for s in shards if s.needs_growth
    )


def update_statistics(result: Exploration, shards: Sequence[Shard], inside_before: int) -> None:
    """Update the statistics of a search from the counters of its shards."""
    stored, inside = sum(s.count for s in shards), sum(s.within_constraint_count for s in shards)
    result.outside = stored - inside
    result.frontier = stored - sum(s.expanded_count for s in shards)
    counts, *others = (s.action_counts() for s in shards)
    for other in others:
        counts = [*map(add, counts, other)]
    record_state_and_action_counts(result, inside, inside_before, counts)


def record_state_and_action_counts(
    result: Exploration, inside: int, inside_before: int, counts: list[int]
) -> None:
    """Record the number of states within the constraint, now and when the level began, and the
    counts of each action in the layout of :meth:`.store.Shard.action_counts`."""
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
    """Check and store each shard's candidate states; under a limit one shard at a time."""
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
    """Return the memory that the shards use."""
    return sum(s.used_bytes() for s in shards)
