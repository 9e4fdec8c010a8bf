"""The driver of :mod:`..native.kernels.local_steps`: it answers the kernel's questions.

The kernel has its own numbers for local states, and most of them never become objects in Python.
Each answer comes from the :class:`LocalGraph`, with the slots on which it depends.
"""

from __future__ import annotations

from array import array
from collections.abc import Iterable, Sequence
from random import Random
from typing import TYPE_CHECKING, Any

from ...spec.lang.errors import InternalError
from ..native.kernels import local_steps_layout as at
from .compiled_calls import CompiledCalls
from .dependencies import Step, find_steps
from .direct_calls import DirectCalls
from .kernel import FUNCTIONS, Heap, Words
from .local_graph import NotLocal
from .tables import Description, Tables, ViewsChanged

if TYPE_CHECKING:
    from ..native.machine.runtime import Code

__all__ = ["StepTable"]


class StepTable:
    """The real local states. The initial one of each node has the node's index as its number.

    **Errors** ViewsChanged, NotLocal, SpecError.
    """

    def __init__(self, code: Code, tables: Tables) -> None:
        self.code, self.tables, self.graph = code, tables, tables.graph
        graph = self.graph
        self.call = {name: code.function(name) for name in FUNCTIONS}
        self._nodes, self._turns = len(graph.ids), len(graph.permutations)
        self._slots = len(graph.handlers.flatten(graph.states[0]))
        self._record, padded = at.IMAGES + self._turns, self._slots + self._slots % 2
        self.r, self._g = Heap(code), Heap(code)
        self._s, self._t = Words(code, 256 * self._record), Words(code, 1)
        self._given = Words(code, 256)
        settings = {
            at.MEMBERS: self._nodes,
            at.TURNS: self._turns,
            at.VECTOR_SLOTS: padded,
            at.RECORD: self._record,
            at.WIDTHS: self.r.store([0] * self._nodes),
            at.ROW: at.VECTOR + 2 * padded,
            at.CAPACITY: 256,
        }
        for slot, value in settings.items():
            self.r.words[slot] = value
        self._most_steps: dict[int, int] = {}
        self._row_words = self._turns + 1
        self._answers: dict[tuple[int, ...], int] = {}
        self._description_numbers: dict[Description, int] = {}
        self._real: dict[int, int] = {}
        self._version: object = None
        self._open: set[str] = set()
        self._written = [set[tuple[int, int]]() for _ in graph.ids]
        self._first_writes: list[tuple[int, Sequence[tuple[int, int]]]] = []
        self._direct: DirectCalls | None = None
        self.answered = self._lessons = 0
        self._make_room()
        self.initial = [self._number(x) for x in graph.initial]

    # -------------------------------------------------------------------------------- memories
    @property
    def memories(self) -> tuple[Any, ...]:
        return self.r.memory, self._g.memory, self._s.memory, self._t.memory

    @property
    def size_bytes(self) -> int:
        return 8 * (self.r.used + self._g.used + self.r.words[at.LOCALS] * self._record)

    @property
    def direct_calls(self) -> int:
        """How many calls of compiled handlers have not passed through ``graph.handlers``."""
        return self.r.words[at.DIRECT_CALLS] + self._lessons

    def _make_room(self) -> None:
        self.r.grow_if_full()
        self._g.grow_if_full()
        r = self.r.words
        if r[at.LOCALS] == r[at.CAPACITY]:
            if r[at.CAPACITY] > at.TARGET_MASK:
                raise MemoryError
            r[at.CAPACITY] *= 2
            self._s.grow(r[at.CAPACITY] * self._record)
        if self._t.size < (size := r[at.ROW] + 5 * self._row_words + 2 * at.MOST_COLUMNS):
            self._t.grow(size + 5 * self._row_words)

    def run(self, function: str, *arguments: Any) -> int:
        """Call a function of the kernel until it has all that it needs."""
        while not (result := self.call[function](*self.memories, *arguments)):
            self.serve_kernel()
        return result

    def read(self, local: int, word: int) -> int:
        return self._s.words[local * self._record + word]

    # ---------------------------------------------------------------------------- local states
    def _number(self, real: int) -> int:
        vector = self.graph.handlers.flatten(self.graph.states[real])
        self._t.halves[2 * at.VECTOR : 2 * at.VECTOR + len(vector)] = memoryview(array("i", vector))
        return self.run("number_vector") - 1

    def vector(self, local: int) -> tuple[int, ...]:
        first = 2 * self.read(local, at.ITS_VECTOR)
        return tuple(self._g.halves[first : first + self._slots])

    def real(self, local: int) -> int:
        """Return the graph's number of a local state."""
        if (real := self._real.get(local)) is None:
            graph, vector = self.graph, self.vector(local)
            real = self._real[local] = graph.number_state(graph.handlers.unflatten(vector))
        return real

    def add_examples_to_graph(self) -> None:
        """Give the graph a local state for each value that a step of a node writes to a slot. The
        warnings after a search look for such values there."""
        handlers = self.graph.handlers
        for real, writes in self._first_writes:
            flat = dict(enumerate(handlers.flatten(self.graph.states[real]))) | dict(writes)
            self.graph.number_state(handlers.unflatten((*flat.values(),)))

    def renew_descriptions(self) -> None:
        """Forget the descriptions if the predicates have changed."""
        if (self._version, self._open) != (self.tables.version, self.tables.open):
            self._version, self._open = self.tables.version, set(self.tables.open)
            self.r.words[at.EPOCH] += 1

    # ------------------------------------------------------------------------------- questions
    def serve_kernel(self) -> None:
        """Answer what the kernel has asked, and give it the memory that it lacks."""
        asked = self._t.words[at.QUESTIONS : at.QUESTIONS + 2 * self.r.words[at.ASKED]].tolist()
        self.r.words[at.ASKED] = 0
        given: list[int] = []
        for question, local in dict.fromkeys(zip(asked[::2], asked[1::2], strict=True)):
            given += self._list_entries(question, local)
            self.answered += 1
        if len(self.graph.batches) > at.MOST_BATCHES:
            raise NotLocal(f"its steps send over {at.MOST_BATCHES:,} different sets of messages")
        self._make_room()
        self._given.fill(given)
        while given and not self.call["add_answers"](
            *self.memories, self._given.memory, len(given)
        ):
            self._make_room()

    def _store(self, words: Iterable[int]) -> int:
        if (answer := self._answers.get(key := tuple(words))) is None:
            answer = self._answers[key] = self.r.store(key)
        return answer

    def _list_entries(self, question: int, local: int) -> list[int]:
        """Return what ``add_answers`` takes for a question."""
        is_check, question = divmod(question, at.OF_CHECK)
        kind, subject = question & 7, question >> 3
        calls = self.graph.handlers.compiled
        if kind == at.OF_STEPS and subject >= self._nodes and isinstance(calls, CompiledCalls):
            if entries := self._teach(calls, subject, local, is_check=is_check > 0):
                return entries
        words, slots = self._answer(kind, subject, local)
        return [question, local, self._store(words), len(slots), *slots]

    def _teach(
        self, calls: CompiledCalls, subject: int, local: int, *, is_check: bool
    ) -> list[int]:
        """Return the entries for the steps on a message, and for each later call like this one;
        none if compiled code does not answer."""
        direct = self._direct = self._direct or DirectCalls(self.graph, calls, self.r)
        (column, node), real = divmod(subject, self._nodes), self.real(local)
        message = self.tables.inboxes[node][column]
        if is_check:
            calls.repeat_in_python(self.graph.states[real], self.graph.input_of_message(message))
        if (lesson := direct.find_lesson(real, message)) is None:
            return []
        self.graph.enabled.add("receive")
        self._lessons += 1
        self._make_room_for_steps(column, 1)
        slots = lesson.fields + lesson.host_slots
        entry = [subject << 3 | at.OF_STEPS, local, self._store(self._encode(real, lesson.steps))]
        entry += len(slots), *slots
        entries = [*entry, lesson.question, local, self.r.store(entry), len(lesson.host_slots)]
        entries += lesson.host_slots
        for question, word in direct.list_words(real, subject, message):
            entries += question, local, self._store([word]), 0
        return entries

    def _answer(self, kind: int, subject: int, local: int) -> tuple[Iterable[int], Sequence[int]]:
        graph, tables = self.graph, self.tables
        column, node = divmod(subject, self._nodes)
        match kind:
            case at.OF_STEPS:
                return self._answer_steps(self.real(local), column, tables.inboxes[node][column])
            case at.OF_DESCRIPTION:
                return self._answer_description(self.real(local))
            case at.OF_VALUE:
                return graph.images_of_value(subject), ()
            case at.OF_BATCH:
                return [graph.batch_image(subject, x) for x in range(self._turns)], ()
            case _ if column:
                images = graph.message_images(tables.inboxes[node][column])
                return [tables.columns[x] for x in images], ()
            case _:
                return [0] * self._turns, ()

    def _answer_steps(self, real: int, column: int, message: int) -> tuple[list[int], list[int]]:
        steps, slots = find_steps(self.graph, real, message)
        self._make_room_for_steps(column, len(steps))
        return self._encode(real, steps), slots

    def _make_room_for_steps(self, column: int, count: int) -> None:
        if (more := count - self._most_steps.get(column, 0)) > 0:
            self._most_steps[column] = count
            self._row_words += more

    def _encode(self, real: int, steps: Sequence[Step]) -> list[int]:
        words, written = [len(steps)], self._written[self.graph.node_of[real]]
        for batch, writes in steps:
            if not written.issuperset(writes):
                written.update(writes)
                self._first_writes.append((real, writes))
            words += batch, len(writes), *[slot << 32 | value for slot, value in writes]
        return words

    def _answer_description(self, real: int) -> tuple[list[int], list[int]]:
        graph, found = self.graph, self.tables.describe(real)
        if self._version != self.tables.version:
            raise ViewsChanged
        number = self._description_numbers.setdefault(found, len(self._description_numbers))
        words = [number, found.node, found.zone & 1, graph.can_receive(graph.states[real])]
        slots = graph.handlers.expand([*self.tables.described_slots, graph.started])
        return [*words, found.zone, *found.views], slots

    # ------------------------------------------------------------------------------ validation
    def compare_with_graph(self, count: int) -> None:
        """Compare some completed entries with the graph's. **Errors** InternalError."""
        rng, graph, g = Random(0), self.graph, self._g.words
        for _ in range(count):
            local = rng.randrange(self.r.words[at.LOCALS])
            if not (width := self.read(local, at.COLUMNS)):
                continue
            edges, segment = list[int](), self.read(local, at.SEGMENTS)
            while segment:
                edges += g[segment + 2 : segment + 2 + g[segment + 1]]
                segment = g[segment]
            real, column = self.real(local), rng.randrange(width)
            if column:
                steps = graph.receive(real, self.tables.inboxes[graph.node_of[real]][column])
            else:
                steps = [edge for _, edge in graph.spontaneous(real)]
            ours = {
                (self.real(x & at.TARGET_MASK), (x >> at.TARGET_BITS) % at.MOST_BATCHES)
                for x in edges
                if x >> at.COLUMN_SHIFT == column
            }
            # The order of a set decides which error comes first, so an image may have another.
            if any(graph.error_of(x) is None for x, _ in (ours ^ set(steps)) - {(real, 0)}):
                raise InternalError("the table of local steps differs from the handlers")
