"""Expand many thin levels in one native call, to avoid Python's overhead for each level.

A counter in the specification makes a search deep. While levels are thin, native code continues by
itself, and records in a *trail* where each level ends.
"""

from __future__ import annotations

from ...explore.search import Exploration
from ..machine.interface import TRAILED, Meta
from .stored_levels import StoredLevels

__all__ = ["allow_multi_level_round", "record_thin_level_sizes"]

DEEP = 100
"""The depth from which this is done."""


def allow_multi_level_round(
    stored: StoredLevels, depth: int, limit: int | None, inside: int
) -> None:
    """Let the next round go beyond this level, which began with ``inside`` states stored."""
    shard, *others = stored.shards
    plain = not (others or shard.base or shard.meta[Meta.RANK]) and shard.marks is None
    if plain and depth >= DEEP:
        shard.meta[Meta.ONWARD] = TRAILED if limit is None else min(TRAILED, limit - depth - 1)
        shard.meta[Meta.TRAIL] = inside


def record_thin_level_sizes(stored: StoredLevels, result: Exploration, inside: int) -> int:
    """Record the levels that the round has begun; return the states stored when the last began."""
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
