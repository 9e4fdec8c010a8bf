"""Bipartite matching with capacities, by breadth-first search for augmenting paths."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

__all__ = ["find_unmatched"]


def find_unmatched(options: Sequence[Sequence[Any]], capacity: Mapping[Any, int]) -> Iterator[int]:
    """Give each index one of its options, within their capacities; yield the indices left over.

    >>> list(find_unmatched(["ab", "a", "b"], {"a": 1, "b": 1}))
    [2]
    """
    holders: defaultdict[Any, set[int]] = defaultdict(set)

    def augment(start: int) -> bool:
        wanted_by: dict[Any, int] = {}
        released: dict[int, Any] = {}
        queue = [start]
        for index in queue:
            for option in options[index]:
                if option in wanted_by:
                    continue
                wanted_by[option] = index
                if len(holders[option]) < capacity[option]:
                    free = option
                    while (mover := wanted_by[free]) != start:
                        holders[free].add(mover)
                        free = released[mover]
                        holders[free].remove(mover)
                    holders[free].add(start)
                    return True
                released |= dict.fromkeys(holders[option], option)
                queue += holders[option]
        return False

    return (index for index in range(len(options)) if not augment(index))
