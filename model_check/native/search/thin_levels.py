"""Many small levels in one call: a counter makes a search deep, and Python costs by the level.

The program goes on by itself while levels are thin, and leaves a *trail* of where they end.
"""

from __future__ import annotations

from ...explore.search import Exploration
from ..machine.interface import TRAILED, Meta
from .stored_levels import StoredLevels

__all__ = ["allow_several_levels", "record_passed_levels"]

DEEP = 100
"""From this level on."""


def allow_several_levels(stored: StoredLevels, depth: int, limit: int | None, inside: int) -> None:
    """Let the next round go beyond this level, at whose start there were so many states."""
    shard, *others = stored.shards
    plain = not (others or shard.base or shard.meta[Meta.RANK]) and shard.marks is None
    if plain and depth >= DEEP:
        shard.meta[Meta.ONWARD] = TRAILED if limit is None else min(TRAILED, limit - depth - 1)
        shard.meta[Meta.TRAIL] = inside


def record_passed_levels(stored: StoredLevels, result: Exploration, inside: int) -> int:
    """Note the levels that the round has begun; the states that there were at the last start."""
    shard = stored.shards[0]
    meta = shard.meta
    begun, meta[Meta.BEGUN], meta[Meta.ONWARD] = meta[Meta.BEGUN], 0, 0
    if begun:
        del result.levels[result.depth :]
        for at in range(Meta.TRAIL + 1, Meta.TRAIL + 1 + 2 * begun, 2):
            stored.starts.append([meta[at]])
            result.levels.append(meta[at + 1] - inside)
            inside += result.levels[-1]
        result.depth = len(result.levels)
        (start,), (end,) = stored.starts[-2:]
        settled = meta[Meta.SETTLED]  # candidates of the last level stay candidates
        shard.begin_level(start, end, meta[Meta.NEXT])
        meta[Meta.SETTLED] = settled
    return inside
