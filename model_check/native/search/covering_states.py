"""Find a stored state for each action and each branch that a native search has taken.

The search counts the steps of each action and sets a flag for each branch. After a level in which
one of these has left zero, native code bisects that level for the first state that changes it.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NamedTuple

from ...explore.system import State
from ..machine.interface import Meta
from .decoded_states import StoredStateDecoder
from .store import Shard

__all__ = ["CoveringStateFinder"]

CHUNK = 1024


class _Target(NamedTuple):
    """The flag of a branch, or else the step count of an action."""

    is_branch: bool
    number: int


class CoveringStateFinder:
    """A search calls :meth:`note_taken_branches` after each round, and
    :meth:`search_newly_expanded_levels` after each level, while its states are at hand."""

    def __init__(self, stored: StoredStateDecoder) -> None:
        self._stored, source = stored, stored.source
        self._untaken = [_Target(False, a) for a in range(source.action_count)]
        self._untaken += [_Target(True, flag) for flag in range(source.branch_flags)]
        self._wanted: list[_Target] = []
        self._found: dict[_Target, State] = {}
        self._level = 0

    @property
    def enabling_states(self) -> dict[int, State]:
        """A state in which each action is enabled, by the number of the action."""
        return {x.number: state for x, state in self._found.items() if not x.is_branch}

    @property
    def states(self) -> list[State]:
        """The states of all actions and branches, each once."""
        return list(dict.fromkeys(self._found.values()))

    def continue_from(self, earlier: CoveringStateFinder) -> None:
        """Take over the results of a search whose states this one has adopted."""
        self._untaken, self._wanted = earlier._untaken, earlier._wanted
        self._found, self._level = earlier._found, earlier._level

    def note_taken_branches(self) -> None:
        """Read the counts and flags, which are lost when the shards are replaced."""
        for shard in self._stored.shards:
            memories = shard.counts, shard.scratch
            if taken := [x for x in self._untaken if memories[x.is_branch][x.number]]:
                self._wanted += taken
                self._untaken = [x for x in self._untaken if x not in taken]

    def search_newly_expanded_levels(self) -> None:
        """Look for the missing states in the levels that were expanded since the last call."""
        stored = self._stored
        for shard, first in zip(stored.shards, stored.starts[self._level], strict=True):
            if self._wanted:
                self._search_shard(shard, first)
        self._level = len(stored.starts) - 1

    def _search_shard(self, shard: Shard, first: int) -> None:
        stored, code = self._stored, self._stored.code
        meta, recount = code.allocate(Meta.WITNESS), code.function("recount_steps")
        counts = code.allocate(5 * stored.source.action_count)
        scratch = code.allocate(stored.source.scratch_words)
        memories = counts, scratch

        def taken_in(
            targets: list[_Target], keys: Any, parents: Any, low: int, high: int
        ) -> list[_Target]:
            for x in targets:
                memories[x.is_branch][x.number] = 0
            meta[Meta.NEXT] = low
            recount(keys, parents, meta, counts, scratch, high)
            return [x for x in targets if memories[x.is_branch][x.number]]

        for number, keys, parents, start, end in _read_expanded_state_chunks(shard, first):
            ranges = [(taken_in(self._wanted, keys, parents, start, end), start, end)]
            for targets, low, high in ranges:  # the list grows during iteration
                if targets and high - low == 1:
                    self._found |= dict.fromkeys(targets, stored.state(shard, number + low - start))
                elif targets:
                    middle = (low + high) // 2
                    early = taken_in(targets, keys, parents, low, middle)
                    late = [x for x in targets if x not in early]
                    ranges += (early, low, middle), (late, middle, high)
            self._wanted = [x for x in self._wanted if x not in self._found]
            if not self._wanted:
                return


def _read_expanded_state_chunks(
    shard: Shard, first: int
) -> Iterator[tuple[int, Any, Any, int, int]]:
    """The expanded states from a number on: the number of a chunk's first state, the memories of
    its keys and parents, and its range there. A chunk is valid until the next is asked for."""
    while first < shard.expanded_count:
        keys, parents, start, end = shard.read_chunk_with_full_keys(
            first, min(first + CHUNK, shard.expanded_count)
        )
        yield first, keys, parents, start, end
        first += end - start
