"""The worker of :mod:`.prefetching`: it calls handlers on tables of its own. Only bytes pass."""

from __future__ import annotations

import gc
from collections.abc import Hashable, Iterator
from concurrent.futures import Future, wait
from contextlib import suppress
from typing import Any, NamedTuple, Protocol

from msgspec import msgpack

from ..support.worker_pool import can_fork, create_forked_process_pool, is_one_of_several_jobs
from .effects import Call, Effects, Fields, Input
from .local_graph import LocalGraph
from .portable_values import import_value

MOST_FORKED = 4
"""The search cannot enter the answers of more workers into its tables."""


class Job(NamedTuple):
    """Messages to deliver, in the search's numbers. Values and inputs are sent only once."""

    values: dict[int, bytes]
    inputs: dict[int, tuple[int, int]]
    """The sender and the value of the message of each question."""
    rows: list[tuple[Fields, list[int]]]
    """Flat local states, each with some questions."""


Outline = tuple[tuple[int, ...], tuple[tuple[int, ...], ...]]
"""The slots that a call reads, and those that each of its outcomes writes."""
Answer = tuple[int, int, int, tuple[int, ...]]
"""A row, a question, the *kind* of its call, and the worker's numbers of the written values. Calls
of one kind differ in nothing but those values."""
Reply = tuple[list[Outline], list[Answer]]
"""The outlines of the new kinds, and an answer for each call that the worker had not made yet."""


class Link(Protocol):
    """The connection to one worker, which takes its jobs in order. Any exception means its loss."""

    inherited: int
    """The worker has the search's own numbers for this many values."""

    def submit(self, job: bytes) -> Any: ...
    def receive(self, ticket: Any, wait_s: float) -> bytes | None: ...
    def close(self) -> None: ...


def outline_of(reads: list[int], found: list[Effects]) -> Outline:
    return (*dict.fromkeys(reads),), tuple([tuple([y[0] for y in x.writes]) for x in found])


def list_host_slots(graph: LocalGraph) -> list[int]:
    """Return the slots of a local state that no handler can read."""
    slots = range(len(graph.nodes.names), len(graph.states[0]))
    return [x for x in slots if x != graph.handlers.clock_slot]


class CallWorker:
    """Takes over a graph. The search itself makes the calls that this leaves unanswered."""

    def __init__(self, graph: LocalGraph, inherited: int) -> None:
        self._graph, self._host_slots = graph, list_host_slots(graph)
        self._numbers: dict[int, Any] = {x: x for x in range(inherited)}
        self._inputs: dict[int, Input] = {}
        self._kinds: dict[Hashable, int] = {}
        self._reply: Reply = [], []
        self._asked: tuple[int, int] = 0, 0
        self._take_observations = graph.checks.isolate_observations()
        self._decoder = msgpack.Decoder(Job)
        graph.handlers.intercept = self._record

    def run(self, data: bytes) -> bytes:
        """**Errors** SpecError if the handlers are no functions of their nodes and inputs."""
        job, handlers, numbers = self._decoder.decode(data), self._graph.handlers, self._numbers
        numbers.update({k: import_value(handlers, x) for k, x in job.values.items()})
        for question, (sender, value) in job.inputs.items():
            if numbers.get(value) is not None:
                self._inputs[question] = Input("on_message", sender, numbers[value])
        self._reply = [], []
        for row, (vector, questions) in enumerate(job.rows):
            own: list[Any] = [*map(numbers.get, vector)]
            for slot in self._host_slots:
                own[slot] = 0
            if None in (flat := tuple(own)):
                continue
            for question in filter(self._inputs.__contains__, questions):
                self._asked = row, question
                handlers.learn_if_unknown(flat, self._inputs[question])
        self._graph.checks.check_outside_state()
        return msgpack.encode(self._reply)

    def _record(self, fields: Fields, given: Input, call: Call) -> list[Effects]:
        try:
            found = call()
        finally:
            observed = self._take_observations()
        outline = outline_of(self._graph.nodes.reads, found)
        key = outline, observed, *[(x[1:-1], x.choices.drawn, x.choices.turn) for x in found]
        if (kind := self._kinds.get(key)) is None:
            for error in filter(None, (x.error for x in found)):
                if error not in self._graph.handlers.errors.values():
                    raise error  # of the checks, so it may concern earlier calls of this job
            kind = self._kinds[key] = len(self._kinds)
            self._reply[0].append(outline)
        written = tuple([y[1] for x in found for y in x.writes])
        self._reply[1].append((self._asked[0], self._asked[1], kind, written))
        return found


class ForkedLink:
    """A worker on this machine, which inherits all that the graph has learnt."""

    def __init__(self, graph: LocalGraph) -> None:
        self.inherited = len(graph.values.packed)
        self._pool = create_forked_process_pool(1)
        _graphs[id(graph)] = graph
        try:
            self._pool.submit(_start_forked_worker, id(graph))
        finally:
            del _graphs[id(graph)]

    def submit(self, job: bytes) -> Future[bytes]:
        return self._pool.submit(_run_forked_worker, job)

    def receive(self, ticket: Future[bytes], wait_s: float) -> bytes | None:
        return ticket.result() if wait([ticket], wait_s).done else None

    def close(self) -> None:
        self._pool.__exit__(GeneratorExit, None, None)  # kills the worker


def fork_workers(count: int, graph: LocalGraph) -> Iterator[ForkedLink]:
    """Start workers, unless this process is itself one of several jobs."""
    if can_fork() and not is_one_of_several_jobs():
        with suppress(OSError, RuntimeError):  # the system has no further process or thread
            for _ in range(min(count, MOST_FORKED)):
                yield ForkedLink(graph)


_graphs: dict[int, LocalGraph] = {}
_workers: list[CallWorker] = []


def _start_forked_worker(key: int) -> None:
    gc.freeze()  # a collection would copy every page of the parent
    _workers[:] = [CallWorker(_graphs[key], len(_graphs[key].values.packed))]


def _run_forked_worker(job: bytes) -> bytes:
    return _workers[0].run(job)
