"""Let workers call the handlers for the rows that the completion of the tables will reach next.

The search uses an answer only when it would make that very call, and counts it as one. So its
course is the same with any number of workers, and it makes the calls of a lost worker itself.

Each worker numbers its values and kinds of calls in its own way. The search learns what a number
means by making the first call that has it. It also repeats a sample of the others.
"""

from __future__ import annotations

import time
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from typing import Any, NamedTuple

from msgspec import msgpack

from ..native.kernels import local_steps_layout as at
from .call_worker import Job, Link, Outline, Reply, list_host_slots, outline_of
from .effects import Call, Effects, Fields, Input, WorkersDisagree
from .kernel import Words
from .portable_values import export_value
from .step_table import StepTable

JOB_QUESTIONS, JOBS_AHEAD = 512, 6
"""Further ahead, most missing entries are those of rows that a worker has been given already."""
REPEAT_EVERY = 127
POLL_S, PATIENCE_S = 0.2, 10
"""A worker that is silent for so long counts as lost."""


class _Worker:
    """What the search knows of one worker."""

    def __init__(self, link: Link) -> None:
        self.link = link
        self.values, self.questions = set(range(link.inherited)), set[int]()
        self.outlines: list[Outline] = []
        self.examples: dict[int, list[Effects]] = {}
        """The search's own result of one call of each kind."""
        self.numbers = {x: x for x in range(link.inherited)}
        """The search's number for each of the worker's."""

    def translate(self, kind: int, written: Iterable[int]) -> list[Effects] | None:
        try:
            found, values = self.examples[kind], iter([self.numbers[x] for x in written])
        except KeyError:
            return None
        pairs = zip(self.outlines[kind][1], found, strict=True)
        return [Effects((*zip(slots, values, strict=False),), *x[1:]) for slots, x in pairs]

    def learn(self, kind: int, written: Iterable[int], found: list[Effects]) -> None:
        self.examples.setdefault(kind, found)
        for theirs, (_, ours) in zip(written, (y for x in found for y in x.writes), strict=True):
            self.numbers.setdefault(theirs, ours)


class _Pending(NamedTuple):
    first: tuple[int, int]
    """The completion, and the place in its queue, at which the answers are needed."""
    worker: _Worker
    ticket: Any
    job: Job


class Prefetcher:
    """Intercepts the calls of a table's handlers. ``poll`` is called while it waits."""

    def __init__(self, table: StepTable, poll: Callable[[], None]) -> None:
        self._table, self._graph, self._poll = table, table.graph, poll
        self._workers: list[_Worker] = []
        self._pending = deque[_Pending]()
        self._answers: dict[tuple[Fields, Input], tuple[_Worker, int, tuple[int, ...]]] = {}
        self._inputs: dict[int, Input] = {}
        self._exported: dict[int, bytes | None] = {}
        self._host_slots = set(list_host_slots(self._graph))
        self._listed = Words(table.code, 1)
        self._decoder = msgpack.Decoder(Reply)
        self._next = 0, 0
        self._orbits: set[int] = set()
        self.used = 0
        """How many calls the workers have answered."""
        self._graph.handlers.intercept = self._answer_call

    # --------------------------------------------------------------------------------- workers
    def add_worker(self, link: Link) -> None:
        self._workers.append(_Worker(link))

    @contextmanager
    def _surviving_loss_of(self, worker: _Worker) -> Iterator[None]:
        try:
            yield
        except Exception:
            self._dismiss(worker)

    def _dismiss(self, worker: _Worker) -> None:
        self._workers.remove(worker)
        with suppress(Exception):
            worker.link.close()

    def close(self) -> None:
        for worker in self._workers[:]:
            self._dismiss(worker)
        self._answers.clear()
        self._graph.handlers.intercept = None

    # ------------------------------------------------------------------------------------ jobs
    def exchange(self) -> None:
        """Give out further rows, and wait for the answers for the row that is being completed."""
        r, pending = self._table.r.words, self._pending
        now, end = (r[at.PASS], r[at.COMPLETED]), r[at.REACHED]
        if now[0] != self._next[0]:
            self._orbits.clear()
            self._answers.clear()
        self._next = max(self._next, (now[0], now[1] + 1))
        while self._next[1] < end and len(pending) < JOBS_AHEAD * len(self._workers):
            # At the end of the queue, let rows gather so that jobs do not become tiny.
            if 4 * (end - self._next[1]) < end - now[1]:
                break
            self._submit_next_rows()
        while pending and pending[0].first <= now:
            self._collect(pending.popleft())

    def _submit_next_rows(self) -> None:
        """Share the questions by message, so that no two workers make the same call."""
        table, first, count = self._table, self._next, len(self._workers)
        if self._listed.size < (size := count * JOB_QUESTIONS + at.MOST_COLUMNS + 4):
            self._listed.grow(size)
        given = self._listed.memory, first[1], count * JOB_QUESTIONS
        self._next = first[0], table.call["list_coming_questions"](*table.memories, *given)
        words, start = self._listed.words[1 : self._listed.words[0]].tolist(), 0
        jobs, nodes = [Job({}, {}, []) for _ in self._workers], len(self._graph.ids)
        while start < len(words):
            local, length = words[start : start + 2]
            questions = words[start + 2 : (start := start + 2 + length)]
            if self._is_image_of_earlier_row(vector := table.vector(local)):
                continue
            for i, job in enumerate(jobs):
                if (
                    own := questions
                    if count == 1
                    else [x for x in questions if x // nodes % count == i]
                ):
                    job.rows.append((vector, own))
        for worker, job in zip(self._workers[:], jobs, strict=True):
            if job.rows:
                self._add_definitions(worker, job)
                with self._surviving_loss_of(worker):
                    ticket = worker.link.submit(msgpack.encode(job))
                    self._pending.append(_Pending(first, worker, ticket, job))

    def _is_image_of_earlier_row(self, vector: Fields) -> bool:
        """Guess whether the kernel will fill a row by symmetry."""
        if len(self._graph.permutations) == 1:
            return False
        if hash(vector) in self._orbits:
            return True
        self._orbits.update(map(hash, self._graph.list_known_images(vector)))
        return False

    def _add_definitions(self, worker: _Worker, job: Job) -> None:
        vectors, questions = zip(*job.rows, strict=True)
        slots = enumerate(zip(*vectors, strict=True))
        values = set[int]().union(*[x for slot, x in slots if slot not in self._host_slots])
        for question in set[int]().union(*questions) - worker.questions:
            column, node = divmod(question, len(self._graph.ids))
            sender, _, value = self._graph.messages[self._table.tables.inboxes[node][column]]
            self._inputs[question] = Input("on_message", sender, value)
            job.inputs[question] = sender, value
            values.add(value)
        for number in values - worker.values:
            if number not in self._exported:
                self._exported[number] = export_value(self._graph.handlers, number)
            if (data := self._exported[number]) is not None:
                job.values[number] = data
        worker.values |= values
        worker.questions.update(job.inputs)

    def _collect(self, pending: _Pending) -> None:
        worker, data, end_s = pending.worker, None, time.monotonic() + PATIENCE_S
        while data is None:
            if worker not in self._workers:
                return
            with self._surviving_loss_of(worker):
                data = worker.link.receive(pending.ticket, POLL_S)
                if data is None and time.monotonic() > end_s:
                    self._dismiss(worker)
            if data is None:
                self._poll()
        outlines, answers = self._decoder.decode(data)
        worker.outlines += outlines
        for row, question, kind, written in answers:
            self._answers[pending.job.rows[row][0], self._inputs[question]] = worker, kind, written

    # ----------------------------------------------------------------------------------- calls
    def _answer_call(self, fields: Fields, given: Input, call: Call) -> list[Effects]:
        """**Errors** WorkersDisagree."""
        if (answer := self._answers.pop((fields, given), None)) is None:
            return call()
        (worker, kind, written), reads = answer, self._graph.nodes.reads
        if (theirs := worker.translate(kind, written)) is not None:
            self.used += 1
            if self.used % REPEAT_EVERY:
                reads += worker.outlines[kind][0]
                return theirs
        found = call()
        if outline_of(reads, found) != worker.outlines[kind]:
            raise WorkersDisagree
        worker.learn(kind, written, found)
        if found != worker.translate(kind, written):
            raise WorkersDisagree
        return found
