"""Reach rare states by walking on from those in which two facts were first seen together.

A plain random walk seldom lets two leaders compete, so many false lemmas hold in all its states.

**Source** novelty of width 2 is from N. Lipovetzky, H. Geffner, "Width and Serialization of
Classical Planning Problems" (ECAI 2012). Returning to novel states is from A. Ecoffet et al.,
"First return, then explore" (Nature 2021).
"""

from __future__ import annotations

from collections.abc import Sequence

from .bit_parallel import ConeOfInfluence, SampledStates, allocate, kernel
from .predicates import Predicate
from .simulation import BitParallelWalker, iterate_set_bit_positions
from .work import KERNEL_WORDS

__all__ = ["NoveltySearch"]

MAX_ATOMS = 1_500
GROUPS, LENGTH = 8, 12
"""A round takes this many groups of 64 walks, with this many states each."""

RECENT = 300
"""Half of the walks start from one of this many newest states, whose surroundings are unknown."""


class NoveltySearch:
    """The search in one instance, which starts from some ``samples`` of it."""

    def __init__(
        self, walker: BitParallelWalker, facts: Sequence[Predicate], samples: SampledStates
    ) -> None:
        self._walker, instance = walker, walker.instance
        atoms = dict.fromkeys(x for p in facts for x in instance.ground_atoms(p).values())
        self._cone = ConeOfInfluence(instance.circuit, instance.inputs, [*atoms][:MAX_ATOMS])
        self._seen = allocate(self._cone.count**2)
        self._archive: list[tuple[SampledStates, int]] = []
        self._keep_novel_states(samples)

    def _keep_novel_states(self, samples: SampledStates) -> None:
        count, frames, meter = self._cone.count, samples.frames, self._walker.instance.meter
        columns, marks = allocate((count + 1) * frames), allocate(frames + count)
        self._cone.write_columns(samples, columns, frames)
        read = kernel("mark_novel_states")(columns, frames, count, self._seen, marks)
        meter.charged += (read + len(self._cone.gates) * frames) // KERNEL_WORDS
        marked = int.from_bytes(marks.view(0, 8 * frames), "little")
        if marked:
            novel = SampledStates.gather([(samples, x) for x in iterate_set_bit_positions(marked)])
            self._archive += [(novel, i) for i in range(marked.bit_count())]

    def explore(self, rounds: int) -> list[SampledStates]:
        """Return the novel states of some more rounds, and all states of the last ones."""
        known, choice = len(self._archive), self._walker.random.choice
        made = []
        for _ in range(rounds if known else 0):
            pools = self._archive, self._archive[-RECENT:]
            starts = [choice(pools[i % 2]) for i in range(64 * GROUPS)]
            made.append(self._walker.walk_from_samples(starts, LENGTH, GROUPS))
            self._keep_novel_states(made[-1])
        novel = self._archive[known:]
        return [SampledStates.gather(novel), *made[-3:]] if novel else made[-3:]
