"""Sample reachable states by running hundreds of random walks at once on an instance's circuit.

Each walk has its own constants and quorums, and its own bias among the actions (swarm testing).
Most walks use the elements of an order from the bottom up, since a jump to the highest ballot ends
most of what can happen.

**Source** A. Groce et al., "Swarm Testing" (ISSTA 2012).
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from random import Random

from ...backends.circuit.assignment_sampler import sample_assignments
from ...backends.circuit.circuit import Literal
from .bit_parallel import ConeOfInfluence, SampledStates, allocate, kernel, to_memory
from .instance_encoding import DEFINED, EncodedInstance, EncodedStep
from .predicates import Predicate
from .work import KERNEL_WORDS

__all__ = ["BitParallelWalker", "RandomWalkBatch", "iterate_set_bit_positions"]

ANY_LEVEL = 1 << 20


class RandomWalkBatch:
    """Some ``groups`` of 64 walks. Each group has ``length`` frames, one for each time."""

    def __init__(self, instance: EncodedInstance, groups: int, length: int) -> None:
        self.instance, self.groups, self.length = instance, groups, length
        self.samples = SampledStates(instance.inputs, groups * length)
        self.taken = allocate(64 * groups * length)
        """For each position, one more than the number of the step that led to it, or 0."""

    def start_of(self, walk: int) -> int:
        """Return the position of a walk's first state."""
        return walk // 64 * 64 * self.length + walk % 64

    def steps_leading_to_state(self, position: int) -> list[EncodedStep]:
        """Return the steps that lead to a state from the first one of its walk."""
        made = []
        for at in range(position - position // 64 % self.length * 64, position, 64):
            if number := self.taken[at + 64]:
                step, state = self.instance.steps[number - 1], self.samples.true_inputs_of_state(at)
                made.append(replace(step, arguments=self.instance.decode(step.arguments, state)))
        return made

    def columns_of(self, p: Predicate) -> dict[tuple[int, ...], int]:
        """Return the states in which each ground atom of a predicate is true."""
        instance, atoms = self.instance, self.instance.ground_atoms(p)
        cone = ConeOfInfluence(instance.circuit, instance.inputs, [*atoms.values()])
        return dict(zip(atoms, cone.evaluate(self.samples), strict=True))

    def states_by_next_action(self) -> dict[str, int]:
        """Return the column of the states after which each action is taken."""
        size, steps = 64 * self.groups * self.length, self.instance.steps
        made = {x.action.name: bytearray(size // 8) for x in steps}
        for at, number in enumerate(self.taken.view(512, 8 * size - 512).cast("q")):
            if number:
                made[steps[number - 1].action.name][at >> 3] |= 1 << at % 8
        return {name: int.from_bytes(bits, "little") for name, bits in made.items()}

    def walks_by_action(self) -> dict[str, int]:
        """Return the walks that take each action, as bits."""
        made: dict[str, int] = {}
        for walk in range(64 * self.groups):
            numbers = self.taken.view(8 * self.start_of(walk), 512 * self.length - 504).cast("q")
            for name in sorted(
                {self.instance.steps[x - 1].action.name for x in numbers[::64] if x}
            ):
                made[name] = made.get(name, 0) | 1 << walk
        return made


class _StepTable:
    """Some steps, laid out for the kernel."""

    def __init__(self, instance: EncodedInstance, steps: Sequence[EncodedStep]) -> None:
        outputs = list({y for x in steps for y in (x.enabled, *x.changes.values())})
        cone = ConeOfInfluence(instance.circuit, instance.inputs, outputs)
        self.actions = list(dict.fromkeys(x.action.name for x in steps))
        table: list[int] = []
        changes: list[int] = []
        for step in steps:
            elements = instance.sort_elements_in_arguments(step)
            level = max((x for sort, x in elements if instance.protocol.is_ballot(sort)), default=0)
            action = self.actions.index(step.action.name)
            table += cone.renumber(step.enabled), action, level, len(changes)
            for x, new in step.changes.items():
                changes += cone.renumber(2 * x) >> 1, cone.renumber(new)
            table.append(len(changes))
        self._given = cone.gates, cone.values, to_memory(table), len(steps), to_memory(changes)

    def walk(
        self, batch: RandomWalkBatch, frames: range, seed: int, *, free: int, stutter: bool = False
    ) -> None:
        """Walk on from the first of some frames. ``free`` lanes may use any element at once."""
        batch.instance.circuit.check_deadline()
        words = len(self._given[0]) + 20 * self._given[3] + 500 * len(self.actions)
        batch.instance.meter.charged += len(frames) * words // KERNEL_WORDS
        lanes = allocate(128 + 3 * 64 * len(self.actions))
        lanes[0] = seed | 1
        for lane in range(free):
            lanes[64 + (seed + lane) % 64] = ANY_LEVEL
        kernel("walk_frames")(
            *self._given, len(self.actions), lanes,
            batch.samples.memory, frames[0], frames[-1], batch.taken, -stutter,
        )  # fmt: skip


class BitParallelWalker:
    """Takes random walks in one instance. The same seed gives the same walks."""

    def __init__(self, instance: EncodedInstance, seed: int) -> None:
        self.instance = instance
        self.random = Random(seed)
        self._initial = _StepTable(instance, instance.initial_steps)
        self._steps = _StepTable(instance, instance.steps)
        self._names = list(instance.conditions.invariants_by_name)
        bad = [*(instance.encode_invariant_holds(x) ^ 1 for x in self._names), instance.error]
        self._violations = ConeOfInfluence(instance.circuit, instance.inputs, bad)
        held, second = instance.step_invariants
        self._step_violations = ConeOfInfluence(
            instance.circuit, [*instance.inputs, *second], [x ^ 1 for x in held.values()]
        )

    def walk_from_initial_states(
        self, groups: int, length: int, assumed: Literal
    ) -> RandomWalkBatch:
        """Take walks from initial states whose constants and quorums satisfy a literal."""
        choices = self._choose_constants_and_quorums(
            128 if self.instance.spec.constants or self.instance.tables else 32, assumed
        )
        if len(choices) > 32:
            # Most random constants let little happen, so short walks select those that do.
            scores = [0.0] * len(choices)
            for who in (
                self.walk_with_given_constants(choices, 6, length // 2).walks_by_action().values()
            ):
                for walk in iterate_set_bit_positions(who):
                    scores[walk % len(choices)] += 1 / who.bit_count()
            best = sorted(range(len(choices)), key=lambda i: -scores[i])
            choices = [*(choices[i] for i in best[:32]), *choices[:32]]
        return self.walk_with_given_constants(choices, groups, length)

    def walk_with_given_constants(
        self, choices: Sequence[Iterable[int]], groups: int, length: int
    ) -> RandomWalkBatch:
        """Take walks from initial states with these constants and quorums, given as true inputs."""
        made = RandomWalkBatch(self.instance, groups, length)
        for group in range(groups if choices else 0):
            frames = range(group * length, (group + 1) * length)
            made.samples.fill_frame(frames[0], choices[64 * group % len(choices) :][:64])
            self._initial.walk(made, frames[:2], self.random.getrandbits(62), free=64, stutter=True)
            made.samples.frame_bytes(frames[0])[:] = made.samples.frame_bytes(frames[1])
            self._steps.walk(made, frames, self.random.getrandbits(62), free=16)
        return made

    def walk_from_state(self, state: Iterable[int], length: int) -> SampledStates:
        """Take 64 walks from one state."""
        made = RandomWalkBatch(self.instance, 1, length)
        made.samples.fill_frame(0, [state])
        self._steps.walk(made, range(length), self.random.getrandbits(62), free=64)
        return made.samples

    def walk_from_samples(
        self, starts: Sequence[tuple[SampledStates, int]], length: int, groups: int = 1
    ) -> SampledStates:
        """Take groups of 64 walks from some samples, which are given by their positions."""
        made, copy = RandomWalkBatch(self.instance, groups, length), kernel("copy_lane")
        for walk in range(64 * groups):
            source, at = starts[walk % len(starts)]
            copy(source.memory, at, source.frame_words, made.samples.memory, made.start_of(walk))
        for first in range(0, groups * length, length):
            frames = range(first, first + length)
            self._steps.walk(made, frames, self.random.getrandbits(62), free=64)
        return made.samples

    def _choose_constants_and_quorums(self, many: int, assumed: Literal) -> list[list[int]]:
        """Choose random constants and quorums, as true inputs."""
        instance, solver = self.instance, self.instance.make_solver(assumed)
        sample = partial(sample_assignments, solver, instance.parameter_inputs, many, self.random)
        usable = instance.encode_usable_tables()
        return sample(usable, instance.encode_distinct_quorums()) or sample(usable) or sample()

    def violating_states_by_property(self, samples: SampledStates, length: int) -> dict[str, int]:
        """Return the states that violate each property of the proof, in walks of some length. A
        step invariant is violated in the state after the step."""
        found = dict(zip([*self._names, DEFINED], self._violations.evaluate(samples), strict=True))
        held, second = self.instance.step_invariants
        if held:
            pairs = SampledStates([*samples.inputs, *second], samples.frames)
            for i in (i for i in range(samples.frames) if i % length):
                before, after = samples.frame_bytes(i - 1), samples.frame_bytes(i)
                pairs.frame_bytes(i)[:] = b"".join([after[:8], before[8:], after[8:]])
            found |= zip(held, self._step_violations.evaluate(pairs), strict=True)
        return {name: column for name, column in found.items() if column}


def iterate_set_bit_positions(column: int) -> Iterator[int]:
    """Yield the positions of the bits that are set, the lowest first."""
    while column:
        yield (column & -column).bit_length() - 1
        column &= column - 1
