"""Prepare the shards for a level: grow their tables, sort it, and drop states that cannot recur."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ..machine.interface import Meta
from ..program.level_sort_key import SHORT_KEY
from ..program.sweep_line import compute_state_rank
from .checkpoint import CheckpointFiles
from .size_estimation import estimate_remaining_states
from .store import Shard
from .thread_pool import ShardThreads

__all__ = ["LevelPreparer", "forecast_remaining_work_ratio", "is_large_search"]

WIDE = 10_000
"""A level is prepared only if some shard has at least this many of its states."""
SORTED = 150_000
"""A level is sorted only if it has at least this many states in all."""
RENUMBERED = 5
"""The number of steps per state that pays for renumbering the state in the table."""
HORIZON = 10
"""How many levels ahead the size of the search is extrapolated from the last three."""


def forecast_remaining_work_ratio(levels: Sequence[int], found: int, most: int | None) -> float:
    """Estimate the coming work, as a multiple of the states expanded so far.

    ``most`` is the state limit, if there is one.

    >>> (
    ...     forecast_remaining_work_ratio([10] * 23, 230, None),
    ...     forecast_remaining_work_ratio([10] * 23, 230, 242),
    ... )
    (0.5, 0.1)
    """
    *_, first, second, third = 0, 0, 0, *levels[-3:]
    done, coming = found - third, estimate_remaining_states(first, second, third, HORIZON)
    return (coming if most is None else min(coming, most - done)) / max(1, done)


def is_large_search(levels: Sequence[int], found: int, most: int | None, states: int) -> bool:
    """Whether the search has reached a size of ``states``, adjusted for its trend.

    A shrinking search needs twice that size, and one that is about to grow several-fold only a
    quarter. A search whose levels are too thin to share among threads is never large.

    >>> [
    ...     is_large_search(x, sum(x), None, 100)
    ...     for x in ([2, 8, 32], [14] * 3, [50] * 3, [60, 50, 40])
    ... ]
    [True, False, True, False]
    """
    if not levels or 100 * levels[-1] < states:
        return False
    if (
        4 * found >= states
        and found * forecast_remaining_work_ratio(levels, found, most) >= 8 * states
    ):
        return True
    return found >= states * (2 if max(levels[-HORIZON:]) > levels[-1] else 1)


def _is_worth_sorting(shards: Sequence[Shard]) -> bool:
    """Whether sorting pays: its cost grows with the size of a state, and its gain with the
    steps."""
    source = shards[0].source
    if source.stride > SHORT_KEY or any(s.base or s.past for s in shards):
        return False
    steps: int = sum(s.counts[i] for s in shards for i in range(source.action_count))
    return steps >= (RENUMBERED + source.stride / 2) * sum(s.first for s in shards)


def _max_rank(shard: Shard) -> int:
    highest, parts = shard.code.function("max_rank"), shard.read_chunks(0, shard.count)
    return max((highest(keys, *span, shard.scratch) for keys, _, *span in parts), default=0)


class LevelPreparer:
    """Prepares each level; tracks its rank (:mod:`..program.sweep_line`) if bits are ``counted``.

    A search that is resumed has no ``initial`` states, so the rank is computed from the stored
    ones.
    """

    def __init__(
        self, counted: tuple[int, ...] = (), initial: Iterable[Sequence[int]] | None = None
    ) -> None:
        ranks = (
            {compute_state_rank(words, counted) for words in initial or ()} if counted else set()
        )
        self._rank = ranks.pop() if len(ranks) == 1 else None
        self._unasked = bool(counted) and initial is None

    def begin_level(
        self, shards: list[Shard], team: ShardThreads, spare: int, archive: CheckpointFiles | None
    ) -> None:
        """Begin the next level in all shards in parallel, each with its share of the spare
        bytes."""
        proven = self._rank is not None  # a guessed rank must hold for one level first
        if self._unasked and not any(s.base for s in shards):
            self._unasked, self._rank = False, max(team.run_each(_max_rank, shards))
        if self._rank is not None:
            self._rank += 1
            for shard in shards:
                shard.meta[Meta.RANK] = self._rank
        share, large = spare // len(shards), sum(s.size for s in shards) >= SORTED
        worth = large and (proven or _is_worth_sorting(shards))

        def prepare_shard(shard: Shard) -> None:
            if proven:
                shard.clear_table()
            written = (
                archive is not None and archive.count_written_states(shard.number) > shard.first
            )
            fits = 2 * shard.size * (shard.source.stride + 4) <= share
            if worth and fits and not written and shard.marks is None:
                if not proven:
                    shard.compression_task()()  # frees the memory that sorting needs
                shard.sort_level()
            shard.try_grow(shard.used_bytes() + share // 2, early=True)

        if max(s.size for s in shards) >= WIDE:
            team.run_each(prepare_shard, shards)

    def disable_sweep_line_if_violated(self, shards: list[Shard]) -> None:
        """Stop using ranks once a successor's rank has differed from that of its level."""
        if any(s.meta[Meta.RANK] < 0 for s in shards):
            self._rank = None
            for shard in shards:
                shard.mark_table_for_full_rebuild()
