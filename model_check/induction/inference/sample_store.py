"""The sampled states of one instance, with the value of every ground atom in each."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache
from math import prod
from typing import NamedTuple

from .bit_parallel import (
    ConeOfInfluence,
    Memory,
    SampledStates,
    allocate,
    kernel,
    records_to_memory,
)
from .instance_encoding import EncodedInstance
from .lemma import Lemma, VariableComparison
from .predicates import Predicate
from .whole_values import VariableSort
from .work import KERNEL_WORDS

__all__ = ["MAX_VARIABLES", "REACHABLE", "RELAXED", "SampleBlock", "SampleStore"]

MAX_VARIABLES = 8
REACHABLE = 1 << 10
"""The tier of states that are reachable, in which the lemmas of every tier must hold."""

RELAXED = -1
"""The tier of states that are reachable if quorums need not intersect; local lemmas hold in
them."""

MAX_SMALL_BLOCKS = 8


class SampleBlock(NamedTuple):
    """States in which the lemmas up to ``tier`` must hold, and the ``columns`` of their atoms."""

    samples: SampledStates
    tier: int
    columns: Memory


class SampleStore:
    """The samples of an instance. ``numbers`` has the place of each predicate in ``layout``."""

    def __init__(self, instance: EncodedInstance, predicates: Sequence[Predicate]) -> None:
        self.instance = instance
        self.blocks: list[SampleBlock] = []
        self._atoms, self._cube, self._values = allocate(160), allocate(28), allocate(1)
        self.bindings = cache(self._lay_out_bindings)
        self.use_predicates(predicates)

    def use_predicates(self, predicates: Sequence[Predicate]) -> None:
        """Evaluate these predicates in all samples."""
        literals: list[int] = []
        strides = []
        for p in predicates:
            sizes = [self.instance.sort_size(sort) for sort in p.sorts]
            strides.append([len(literals) + 1, *(prod(sizes[i + 1 :]) for i in range(len(sizes)))])
            literals += self.instance.ground_atoms(p).values()
        self.numbers = {p: i for i, p in enumerate(predicates)}
        self.layout = records_to_memory(strides, 10)
        self._cone = ConeOfInfluence(self.instance.circuit, self.instance.inputs, literals)
        self.blocks = [self.evaluate(x.samples, x.tier) for x in self.blocks]

    def evaluate(self, samples: SampledStates, tier: int) -> SampleBlock:
        """Return samples with their atoms, without keeping them."""
        columns = allocate((self._cone.count + 1) * samples.frames)
        self._cone.write_columns(samples, columns, samples.frames)
        self.instance.meter.charged += len(self._cone.gates) * samples.frames // KERNEL_WORDS
        return SampleBlock(samples, tier, columns)

    def add(self, block: SampleBlock) -> None:
        """Keep a block. Small ones are merged, since each costs a call of the kernel."""
        self.blocks.append(block)
        small = [x for x in self.blocks if x.tier == block.tier and x.samples.frames < 64]
        if len(small) > MAX_SMALL_BLOCKS:
            joined = SampledStates(self.instance.inputs, sum(x.samples.frames for x in small))
            parts = [x.samples.frame_bytes(0, x.samples.frames) for x in small]
            joined.frame_bytes(0, joined.frames)[:] = b"".join(parts)
            self.blocks = [
                *(x for x in self.blocks if x not in small),
                self.evaluate(joined, block.tier),
            ]

    def blocks_of_tier(self, tier: int, is_local: bool) -> list[SampleBlock]:
        """Return the samples in which the lemmas of a tier must hold."""
        return [x for x in self.blocks if x.tier >= tier or (is_local and x.tier == RELAXED)]

    def _lay_out_bindings(
        self,
        sorts: tuple[VariableSort, ...],
        constraints: tuple[VariableComparison, ...],
        ranged: tuple[int, ...] = (),
    ) -> tuple[Memory, int]:
        found = self.instance.assignments(sorts, constraints, ranged)
        return records_to_memory(found, MAX_VARIABLES), len(found)

    def find_violation(
        self, lemma: Lemma, blocks: Sequence[SampleBlock], seed: int = 0
    ) -> tuple[SampledStates, int] | None:
        """Return a state of some blocks that violates a lemma, as samples and a position."""
        self._cube[0] = len(lemma.literals)
        self._values[0] = sum(x.value << i for i, x in enumerate(lemma.literals))
        for i, (p, xs, _) in enumerate(lemma.literals):
            self._cube[4 + i] = i
            for k, word in enumerate((self.numbers[p], 0, len(xs), *xs), 10 * i):
                self._atoms[k] = word
        bindings = self.bindings(lemma.sorts, lemma.constraints, tuple(lemma.ranged))
        for samples, _, columns in blocks:
            self.instance.meter.charged += 2 + bindings[1] * samples.frames // KERNEL_WORDS
            position = kernel("find_state_satisfying_cube")(
                columns, samples.frames, self.layout, self._atoms, *bindings,
                self._cube, self._values, seed,
            )  # fmt: skip
            if position >= 0:
                return samples, position
        return None
