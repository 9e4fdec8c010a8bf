"""Repartition stored states among other shards, in chunks, from memory or from disk."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from itertools import pairwise
from typing import Any

from ..machine.interface import NEVER, Meta
from .sharding import create_shards
from .store import Part, Shard
from .thread_pool import ShardThreads

__all__ = ["Repartitioner", "repartition_shards"]

TOGETHER = 1 << 13
"""A chunk of at least this many states is distributed on several threads."""

Edge = Sequence[int]
"""A level boundary: one state number for each shard."""


def repartition_shards(
    shards: Sequence[Shard],
    starts: Sequence[Edge],
    number: int,
    box: int,
    *,
    halfway: bool = False,
    home: int = 0,
    team: ShardThreads | None = None,
) -> tuple[list[Shard], list[list[int]]]:
    """Return new shards with the same states, and where each level begins in them.

    The last level has not been expanded yet. With ``halfway``, it is still being built, and the
    level before it is expanded as far as the shards' counters say.
    """
    first, team = shards[0], team or ShardThreads(1)
    made = create_shards(first.code, first.source, number, box, first.marks, home)
    done = [int(s.meta[Meta.NEXT]) for s in shards] if halfway else None
    begin = Repartitioner(shards, made, team).repartition_levels(
        [*starts, [s.count for s in shards]], done
    )
    for i in range(3 * first.source.action_count):
        made[0].counts[i] = sum(s.counts[i] for s in shards)
    team.run_each(Shard.rebuild_table, made)
    return made, begin


class Repartitioner:
    """Moves the states of ``old`` shards to empty ``new`` ones, without building their tables.

    ``parts`` supplies the keys. After each chunk, ``tidy`` may compress states or move them to
    disk.
    """

    def __init__(
        self,
        old: Sequence[Shard],
        new: Sequence[Shard],
        team: ShardThreads,
        parts: Callable[[Shard, int, int], Iterator[Part]] = Shard.read_chunks,
        tidy: Callable[[Repartitioner], None] = lambda _: None,
    ) -> None:
        self._old, self._new, self._team, self._parts, self._tidy = old, new, team, parts, tidy
        self._code = new[0].code
        self._alone = len(old) == len(new) == 1  # then every state keeps its place
        # Old position to new position, for the previous level and this one. Initial states have 0.
        self._was: Any = None
        self._now: Any = self._code.allocate(1, half=True)
        self._level: Edge = ()
        self._begin: list[list[int]] = []
        self._last = False
        self.expanded = [0] * len(new)  # expanded states in each new shard

    def repartition_levels(self, edges: Sequence[Edge], done: Edge | None) -> list[list[int]]:
        """Move the levels between these boundaries, and return where they now begin.

        If the last level but one is partly expanded, ``done`` has the number of its expanded states
        in each old shard. ``Meta.NEXT`` then gets that number in each new shard.
        """
        steps = [edges[0], *edges[-3:]] if self._alone and len(edges) > 3 else edges
        for i, (level, end) in enumerate(pairwise(steps), start=2 - len(steps)):
            self._level, self._last = level, i == 0
            self._begin.append([s.count for s in self._new])
            longest = 0 if self._alone else max(e - s for s, e in zip(level, end, strict=True))
            self._was = self._now
            self._now = self._code.allocate(max(1, longest * len(level)), half=True)
            if done is not None and i == -1:  # states that are expanded come first
                middle = [s + d for s, d in zip(level, done, strict=True)]
                self._move_state_range(level, middle, expanded=True)
                for new in self._new:
                    new.meta[Meta.NEXT] = new.count - self._begin[-1][new.number]
                self._move_state_range(middle, end, expanded=False)
            else:
                self._move_state_range(level, end, expanded=i < 0)
        return [list(edge) for edge in edges[:-1]] if self._alone else self._begin

    def used_bytes(self) -> int:
        """Return the memory that the position maps use."""
        return 4 * (len(self._was) + len(self._now))

    def _move_state_range(self, first: Edge, end: Edge, *, expanded: bool) -> None:
        for old in self._old:
            at = first[old.number]
            for part in self._parts(old, at, end[old.number]):
                self._copy_chunk_to_new_shards(old, part, at - self._level[old.number])
                at += part[3] - part[2]
                if expanded:
                    self.expanded = [s.count for s in self._new]
                self._tidy(self)

    def _copy_chunk_to_new_shards(self, old: Shard, part: Part, position: int) -> None:
        keys, parents, first, end = part
        code, start = self._code, first - position

        def fill_shard(new: Shard) -> None:
            meta, begin = new.meta, self._begin[-1][new.number]
            new.set_count_and_reserve(new.resident_count, end - first)
            meta[Meta.FROM], meta[Meta.SETTLED] = begin - new.base, NEVER
            at = new.count - begin
            code.function("repartition")(
                keys, parents, old.acts, first, end, start, old.number, len(self._old), self._was,
                self._now, new.keys, new.parents, new.acts, int(self._last), meta, new.scratch,
            )  # fmt: skip
            new.first = begin if self._last else new.count
            if new.marks is not None and self._last:
                hand = code.function("repartition_keys")
                hand(keys, first, end, start, old.reached, new.reached, at, meta, new.scratch)

        (self._team if end - first >= TOGETHER else ShardThreads(1)).run_each(fill_shard, self._new)
