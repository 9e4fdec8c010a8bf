"""Keep a snapshot for each kind of state, and choose a rare one to continue from.

**Source** A. Ecoffet et al., "First Return, Then Explore" (2021), for outlines. M. Böhme, V.-T.
Pham and A. Roychoudhury, "Coverage-Based Greybox Fuzzing as Markov Chain" (2016), for traits.
"""

from __future__ import annotations

import heapq
from collections.abc import Callable, Hashable, Iterable

from .runs import Snapshot

__all__ = ["OutlineArchive", "TraitArchive"]

WEIGHTS = (1, 6, 9, 3, 1)
"""How often a state is chosen, by how far its longest sequence has grown. Outlines multiply with
the length of a log, and few bugs need a long one."""
RIVALS = 4
"""The least visited of this many random outlines is chosen."""
PASSING = 0.2
"""A run that passes an outline counts as this part of a visit."""
EXHAUSTED = 40
"""After this many visits, an outline leaves its turn to a finer one."""
CHOICE = 0.2
"""A run that begins at a trait counts as this part of an occurrence."""
RUNS_PER_TRAIT, COMMON = 4, 100
"""A trait keeps its shortest runs and its latest, until it has occurred this often."""


def _cost(snapshot: Snapshot) -> int:
    return snapshot.steps + 5


class _Cell:
    __slots__ = ("snapshot", "visits", "weight")

    def __init__(self, snapshot: Snapshot, weight: int) -> None:
        self.snapshot, self.visits, self.weight = snapshot, 0.0, weight


class OutlineArchive:
    """The shortest known run to each outline."""

    def __init__(self, random: Callable[[], float]) -> None:
        self._random = random
        self._cells: dict[Hashable, _Cell] = {}
        self._by_length: dict[int, list[_Cell]] = {}
        self._lengths: list[int] = []

    def add(self, length: int, outline: Hashable, snapshot: Snapshot, weight: int) -> bool:
        """Return whether the outline is new."""
        if (cell := self._cells.get(outline)) is None:
            cell = self._cells[outline] = _Cell(snapshot, weight)
            if length not in self._by_length:
                self._by_length[length] = []
                weights = zip(sorted(self._by_length), WEIGHTS, strict=False)
                self._lengths = [x for x, weight in weights for _ in range(weight)]
            self._by_length[length].append(cell)
            return True
        cell.visits += PASSING
        if snapshot.steps <= cell.snapshot.steps:
            cell.snapshot = snapshot
        return False

    def choose(self) -> Snapshot | None:
        random = self._random
        cells = self._by_length[self._lengths[int(random() * len(self._lengths))]]
        rivals = [cells[int(random() * len(cells))] for _ in range(RIVALS)]
        cell = min(rivals, key=lambda x: (x.visits + 1) * _cost(x.snapshot) / x.weight)
        cell.visits += 1
        return cell.snapshot if cell.visits < EXHAUSTED or random() < 0.2 else None


class TraitArchive:
    """Some runs for each trait. The trait that was seen and chosen least has the next turn."""

    def __init__(self, random: Callable[[], float]) -> None:
        self._random = random
        self.counts: dict[Hashable, float] = {}
        self._runs: dict[Hashable, list[Snapshot]] = {}
        self._queue: list[tuple[float, int, Hashable]] = []

    def add(self, traits: Iterable[Hashable], snapshot: Snapshot) -> None:
        counts = self.counts
        for trait in traits:
            count = counts[trait] = counts.get(trait, 0) + 1
            if count == 1:
                self._runs[trait] = [snapshot]
                heapq.heappush(self._queue, (0, len(counts), trait))
            elif count < COMMON:
                self._runs[trait] = [
                    *sorted(self._runs[trait], key=_cost)[: RUNS_PER_TRAIT - 1],
                    snapshot,
                ]

    def choose(self) -> Snapshot | None:
        queue = self._queue
        while queue:  # its scores are brought up to date only at the front
            known, order, trait = queue[0]
            runs = self._runs[trait]
            score = self.counts[trait] * _cost(runs[0])
            if score <= known:
                self.counts[trait] += CHOICE
                return runs[int(self._random() * len(runs))]
            heapq.heapreplace(queue, (score, order, trait))
        return None
