"""Let the kernel of the reduced search call the compiled handlers without Python.

The kernel writes a node's fields, calls the handler, and gets one word for all that the call has
read and done (:mod:`..native.step.single_calls`). Far fewer such words occur than calls. Python
tells the kernel the steps that a word stands for when it first occurs, and is not asked again. It
does so only for a word that :mod:`.compiled_calls` trusts.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, NamedTuple

from ..native.kernels import local_steps_layout as at
from .dependencies import Step, list_steps

if TYPE_CHECKING:
    from .compiled_calls import CompiledCalls
    from .kernel import Heap
    from .local_graph import LocalGraph

__all__ = ["DirectCalls", "Lesson"]


class Lesson(NamedTuple):
    """The steps of each call that gives the word in ``question``, from a local state with the same
    values in the ``host_slots``. The handler has read the ``fields``."""

    question: int
    steps: list[Step]
    host_slots: list[int]
    fields: list[int]


class DirectCalls:
    """What the kernel has been told. ``r`` is the heap of a :class:`.step_table.StepTable`."""

    def __init__(self, graph: LocalGraph, calls: CompiledCalls, r: Heap) -> None:
        self._graph, self._calls, self._nodes = graph, calls, len(graph.ids)
        self._told = set[int]()
        self._slots = [calls.list_slots(x) for x in range(self._nodes)]
        function, arguments, rows = calls.node.list_addresses()
        nodes = [r.store([row, len(x), *x]) for row, x in zip(rows, self._slots, strict=True)]
        caller = r.store([function, arguments, *nodes])
        r.words[at.CALLER] = caller

    def list_words(self, local: int, subject: int, message: int) -> Iterator[tuple[int, int]]:
        """Yield the new questions about the words of a call, each with its answer."""
        graph, told = self._graph, self._told
        state, node = graph.states[local], graph.node_of[local]
        if (words := self._calls.encode(state, graph.input_of_message(message))) is None:
            return
        row, event = words
        if (question := subject << 3 | at.OF_EVENT) not in told:
            told.add(question)
            yield question, event | node
        for slot, word in zip(self._slots[node], row, strict=True):
            question = ((state[slot] * self._nodes + node) << at.SLOT_BITS | slot) << 3 | at.OF_WORD
            if question not in told:
                told.add(question)
                yield question, word

    def find_lesson(self, local: int, message: int) -> Lesson | None:
        """Return what the kernel lacks for a call; None if that is left to Python."""
        graph = self._graph
        state, given = graph.states[local], graph.input_of_message(message)
        if (found := self._calls.find_trusted_answer(state, given)) is None:
            return None
        word, outcomes, fields = found
        steps, host_slots = list_steps(graph, state, outcomes)
        if len(steps) > 1:  # the kernel has room for one
            return None
        question = (word * self._nodes + graph.node_of[local]) << 3 | at.OF_CALL
        return Lesson(question, steps, host_slots, fields)
