"""The shards of a search, and where each breadth-first level begins in them."""

from __future__ import annotations

from .store import Shard

__all__ = ["Location", "StoredLevels"]

Location = tuple[Shard, int]
"""A shard and the number of a state in it."""


class StoredLevels:
    """``starts`` has, for each level, the number of its first state in each shard.

    A state has a *place* in its level, ``position * shards + shard``. Its successors store that
    place as their parent. Levels count from 0.
    """

    def __init__(self, shards: list[Shard]) -> None:
        self.shards = shards
        self.starts: list[list[int]] = []

    def locate(self, level: int, place: int) -> Location:
        """Return where the state with this place in its level is stored."""
        position, shard = divmod(place, len(self.shards))
        return self.shards[shard], self.starts[level][shard] + position

    def path_to(self, level: int, place: int) -> list[Location]:
        """Return the states on the path from an initial state to the one with this place."""
        path = []
        for each in range(level, -1, -1):
            shard, number = self.locate(each, place)
            path.append((shard, number))
            place = shard.parent(number)
        return path[::-1]
