"""Evaluate a circuit on many states at once, in native code (bit-parallel simulation).

A *frame* holds 64 states, one in each bit of its words. A *column* has one bit for each state.
"""

from __future__ import annotations

from array import array
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cache
from typing import Any

from ...backends.circuit.circuit import Circuit, Literal
from ...native.kernels import join_kernel_sources
from ...native.machine.runtime import Code, CompiledProgram

__all__ = [
    "ConeOfInfluence", "Memory", "SampledStates", "allocate", "evaluator_of_state", "kernel",
    "load_kernels", "records_to_memory", "to_memory",
]  # fmt: skip

Memory = Any
FUNCTIONS = (
    "write_target_state_rows", "add_rows_satisfying_cube", "find_separating_cube",
    "find_state_satisfying_cube", "write_output_columns", "copy_lane", "walk_frames",
    "mark_novel_states",
)  # fmt: skip


@cache
def load_kernels() -> Code:
    """Load the kernels, which are compiled now unless the package or the cache has them."""
    return CompiledProgram(assemble_kernels(), exported=FUNCTIONS, quick=False)


def assemble_kernels() -> str:
    return join_kernel_sources("hitting_set", "circuit_walks")


@cache
def kernel(name: str) -> Callable[..., int]:
    """Return one of :data:`FUNCTIONS`."""
    return load_kernels().function(name)


def allocate(words: int) -> Memory:
    """Return zeroed memory for the kernels."""
    return load_kernels().allocate(words + 1)


def to_memory(words: Iterable[int]) -> Memory:
    """Copy words into memory for the kernels."""
    data = array("q", words).tobytes()
    memory = allocate(len(data) // 8)
    memory.view(0, len(data))[:] = data
    return memory


def records_to_memory(records: Iterable[Sequence[int]], words: int) -> Memory:
    """Copy records, each padded to this many words."""
    padding = (0,) * words
    return to_memory([x for record in records for x in (*record, *padding[len(record) :])])


class SampledStates:
    """Frames of states, which are assignments to some ``inputs`` of a circuit."""

    def __init__(self, inputs: Sequence[int], frames: int) -> None:
        self.inputs, self.frames, self.frame_words = inputs, frames, len(inputs) + 1
        self.memory = allocate(frames * self.frame_words)

    @staticmethod
    def gather(states: Sequence[tuple[SampledStates, int]]) -> SampledStates:
        """Return some states, given by their positions, side by side."""
        made = SampledStates(states[0][0].inputs, (len(states) + 63) // 64)
        for to, (source, at) in enumerate(states):
            kernel("copy_lane")(source.memory, at, made.frame_words, made.memory, to)
        return made

    def frame_bytes(self, first: int, count: int = 1) -> memoryview:
        """Return a writable view of some frames."""
        view: memoryview = self.memory.view(
            8 * first * self.frame_words, 8 * count * self.frame_words
        )
        return view

    def fill_frame(self, frame: int, states: Sequence[Iterable[int]]) -> None:
        """Repeat some states, given by their true inputs, over the 64 lanes of a frame."""
        words = dict.fromkeys(self.inputs, 0)
        for i, state in enumerate(states):
            lanes = sum(1 << k for k in range(i, 64, len(states)))
            for x in state:
                words[x] |= lanes
        self.frame_bytes(frame)[:] = array("Q", [(1 << 64) - 1, *words.values()]).tobytes()

    @property
    def present(self) -> int:
        """The column of the positions that hold a state."""
        words = self.frame_bytes(0, self.frames).cast("Q")[:: self.frame_words]
        return int.from_bytes(words.tobytes(), "little")

    def true_inputs_of_state(self, position: int) -> dict[int, int]:
        """Return the inputs that are true in one state."""
        words = self.frame_bytes(position >> 6).cast("Q")[1:]
        return {x: 1 for x, w in zip(self.inputs, words, strict=True) if w >> position % 64 & 1}


class ConeOfInfluence:
    """The gates on which some literals depend, numbered in an order for evaluation."""

    def __init__(self, circuit: Circuit, inputs: Sequence[int], outputs: Sequence[Literal]) -> None:
        gates: dict[int, tuple[Literal, ...]] = {}
        work = list(outputs)
        while work:
            x = work.pop()
            if x >> 1 not in gates and (parts := circuit.gate_inputs(x)):
                gates[x >> 1] = parts
                work += parts
        order = sorted(gates)
        places = self._places = {x: 2 * i for i, x in enumerate([0, *inputs, *order])}
        words = [0, len(inputs)]
        for number in order:
            words.append(len(gates[number]))
            words += [places[x >> 1] | x & 1 for x in gates[number]]
        words[0] = len(words)
        self.gates, self.values = to_memory(words), allocate(len(places))
        self.count, self._outputs = len(outputs), to_memory(map(self.renumber, outputs))

    def renumber(self, literal: Literal) -> int:
        """Return the kernel's literal for one of the circuit."""
        return self._places[literal >> 1] | literal & 1

    def write_columns(self, states: SampledStates, columns: Memory, words: int) -> None:
        """Write the column of the states and those of the outputs, which have ``words`` words."""
        kernel("write_output_columns")(
            self.gates, self.values, states.memory, states.frames,
            self._outputs, self.count, columns, words,
        )  # fmt: skip

    def evaluate(self, states: SampledStates) -> list[int]:
        """Return the column of each output."""
        columns, size = allocate((self.count + 1) * states.frames), 8 * states.frames
        self.write_columns(states, columns, states.frames)
        return [
            int.from_bytes(columns.view((i + 1) * size, size), "little") for i in range(self.count)
        ]


def evaluator_of_state(circuit: Circuit, state: Mapping[int, int]) -> Callable[[Literal], bool]:
    """Return a function that evaluates literals in one state, which is given by its true inputs."""
    known = {0: False}

    def is_true(literal: Literal) -> bool:
        work = [literal >> 1]
        while work:
            for part in (parts := circuit.gate_inputs(2 * work[-1])) or ():
                if part >> 1 not in known:
                    work.append(part >> 1)
                    break
                if known[part >> 1] == part & 1:
                    known[work.pop()] = False
                    break
            else:
                number = work.pop()
                known[number] = bool(parts or state.get(number))
        return known[literal >> 1] != literal & 1

    return is_true
