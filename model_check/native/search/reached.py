"""What a search has reached when a value finds no room, for the wider search that goes on from it.

That one begins the level anew. All states before keep their numbers and parents, and get new keys.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from ....spec.lang.errors import InternalError, Unsupported
from ...backends.symmetry import Symmetry
from ...explore.search import Limits
from ...explore.system import State
from ..machine.interface import Meta
from ..machine.machine import Code
from .room import TooNarrow
from .states import States
from .store import WINDOW, Shard, shards_of

__all__ = ["Reached"]

WORTH = 100_000
"""Fewer states are found again sooner than a program is made that rewrites them."""


@dataclass(frozen=True)
class Reached:
    """A search as it was when its last level began."""

    stored: States
    levels: list[int]
    inside: list[int]
    counts: list[list[int]]
    witnesses: list[State]
    clock: tuple[float, Limits]
    """When the search began, and its limits as counted from then."""

    @classmethod
    def of(
        cls, stored: States, levels: list[int], seen: list[list[int]], clock: tuple[float, Limits]
    ) -> Reached | None:
        """None where it is not worth keeping."""
        shards, figures = stored.shards, range(3 * stored.source.actions)
        if sum(levels) < WORTH:
            return None
        counts = [[s.counts[i] for i in figures] for s in shards]
        witnesses = [stored.unpacked(words) for words in seen]
        return cls(stored, list(levels), [s.inside for s in shards], counts, witnesses, clock)

    def used(self) -> int:
        """Bytes that it holds."""
        return sum(s.used() for s in self.stored.shards)

    def give(
        self, to: States, code: Callable[[str], Code], symmetry: Symmetry | None, spare: int
    ) -> bool:
        """Fill as many shards as there were, but not their tables; False if states are not whole in
        memory, or need more than the spare bytes. **Errors** TooNarrow."""
        from ..lower.canonical import is_exact  # noqa: PLC0415  # only when a program is made
        from ..program.widening import widening  # noqa: PLC0415  # likewise

        old, (*starts, ends) = self.stored, self.stored.starts
        if (
            any(s.base or s.marks for s in (*old.shards, *to.shards))
            or 2 * to.shards[0].needed(sum(ends)) > spare  # twice, while they are dealt
            or not is_exact(symmetry)  # two stored states could become one
        ):
            return False
        try:
            text, scratch = widening(old.source, to.source)
            program = code(text)
        except Unsupported:
            return False
        made = shards_of(to.code, to.source, len(ends), 1)
        for at, shard in enumerate(made):
            _rewrite(old.shards[at], shard, ends[at], program, scratch)
            shard.meta[Meta.INSIDE] = self.inside[at]
            for i, count in enumerate(self.counts[at]):
                shard.counts[i] = count
        to.shards, to.starts = made, starts
        return True


def _rewrite(old: Shard, new: Shard, states: int, program: Code, scratch_words: int) -> None:
    widen, adopt, view = program.function("widen"), new.code.function("adopt"), new.code.view
    words = program.memory(min(states, WINDOW) * new.source.words + 1)
    scratch = program.memory(scratch_words)
    new.make_room(states)
    done = 0
    while done < states:
        keys, parents, first, end = next(old.parts(done, min(states, done + WINDOW)))
        some = end - first
        failed = widen(keys, first, end, words, scratch)
        failed = failed or adopt(words, some, new.keys, done, new.scratch)
        if failed:
            raise TooNarrow(-2 - failed) if failed < -1 else InternalError("a state cannot widen")
        with view(parents, 4 * first, 4 * some) as its, view(new.parents, 4 * done, 4 * some) as to:
            to[:] = its
        done += some
