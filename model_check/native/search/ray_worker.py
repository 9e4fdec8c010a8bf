"""The worker process of a distributed search, which holds one shard.

Requests and replies are bytes: state records as the generated program packs them, and arrays of
64-bit words. The program arrives as source text, and is compiled here or taken from this machine's
cache by the hash of the text.
"""

from __future__ import annotations

import os
from array import array

import msgspec

from ....spec.lang.classes import dataclass
from ..machine.interface import EXPORTED, Meta, Status
from ..machine.runtime import CompiledProgram
from .store import Shard

__all__ = ["CLUSTER_EXPORTED", "ShardWorker", "WorkerConfig", "words_from_bytes"]

CLUSTER_EXPORTED = (*EXPORTED, "drop_already_sent")
"""The entry points of a program for a distributed search."""

FILTER = 1 << 16
"""How many recently sent states are remembered, so that they are not sent again."""

NO_LIMIT = 1 << 60


class WorkerConfig(msgspec.Struct, frozen=True, kw_only=True):
    """What a worker needs to start: the program, its sizes, and the number of the shard."""

    text: str
    cache: bool
    checked: bool
    number: int
    shards: int
    box: int
    words: int
    actions: int
    batch: int
    successors: int
    record: int
    scratch: int
    saved: int
    size: int


@dataclass(frozen=True)
class _PackingSizes:
    size: int


class _ProgramSizes:
    """The attributes of a program that a shard uses."""

    def __init__(self, plan: WorkerConfig) -> None:
        self.words = plan.words
        self.action_count = plan.actions
        self.states_per_batch = plan.batch
        self.max_successors = plan.successors
        self.record_words = plan.record
        self.scratch_words = plan.scratch
        self.saved = plan.saved
        self.packing = _PackingSizes(plan.size)
        self.stride = plan.size


def words_from_bytes(data: bytes) -> list[int]:
    """Decode an array of 64-bit words."""
    made = array("q")
    made.frombytes(data)
    return made.tolist()


class ShardWorker:
    """A Ray actor that holds one shard.

    Most requests return :meth:`serialise_status_and_counters`: a status, the ``Meta`` words and the
    counts of actions.
    """

    def __init__(self, plan: bytes) -> None:
        self.plan = given = msgspec.json.decode(plan, type=WorkerConfig)
        self.code = CompiledProgram(
            given.text, checked=given.checked, cache=given.cache, exported=CLUSTER_EXPORTED
        )
        source = _ProgramSizes(given)
        self.shard = Shard(self.code, source, given.number, given.shards, given.box)  # type: ignore[arg-type]  # as much of one as it uses
        self.size = given.size
        self.box = self.shard.box
        self.inbox = self.code.allocate(max(1, self.box * given.record))
        self.filter = self.code.allocate(FILTER * given.record)
        self._unsent = self.code.function("drop_already_sent")
        self._accept = self.code.function("receive_records")

    def serialise_status_and_counters(self, status: Status = Status.EDGE) -> bytes:
        shard = self.shard
        meta = (int(shard.meta[i]) for i in range(Meta.WITNESS + 64))
        counts = (int(shard.counts[i]) for i in range(3 * self.plan.actions))
        return array("q", [status, *meta, *counts]).tobytes()

    def set_counters(self, orders: bytes) -> None:
        """Set ``Meta`` words from pairs of an index and a value."""
        given = words_from_bytes(orders)
        for place, value in zip(given[::2], given[1::2], strict=True):
            self.shard.meta[place] = value

    # ------------------------------------------------------------------------ states as a whole
    def append_snapshot_states(self, keys: bytes, parents: bytes) -> bytes:
        """Add states from the snapshot."""
        shard, first = self.shard, self.shard.count
        states = len(keys) // self.size
        shard.reserve(first + states)
        with self.code.view(shard.keys, first * self.size, len(keys)) as view:
            view[:] = keys
        with self.code.view(shard.parents, first * 4, len(parents)) as view:
            view[:] = parents
        shard.meta[Meta.COUNT] = first + states
        return self.serialise_status_and_counters()

    def finish_loading(self, counts: bytes, inside: int) -> bytes:
        """Restore the counters and build the hash table, after all states have been loaded."""
        for i, count in enumerate(words_from_bytes(counts)):
            self.shard.counts[i] = count
        self.shard.meta[Meta.INSIDE] = inside
        self.shard.rebuild_table()
        return self.serialise_status_and_counters()

    def read_states(self, first: int, end: int) -> tuple[bytes, bytes]:
        """Return the keys and the parents of a range of states."""
        with self.code.view(self.shard.keys, first * self.size, (end - first) * self.size) as view:
            keys = bytes(view)
        with self.code.view(self.shard.parents, first * 4, (end - first) * 4) as view:
            return keys, bytes(view)

    def key(self, number: int) -> bytes:
        with self.code.view(self.shard.keys, number * self.size, self.size) as view:
            return bytes(view)

    def parent(self, number: int) -> int:
        return int(self.shard.parents[number])

    def process_id(self) -> int:
        """Return the worker's process id."""
        return os.getpid()

    def state_at_stop(self) -> bytes:
        return array("q", self.shard.state_at_stop()).tobytes()

    # ---------------------------------------------------------------------------- the search
    def begin_level(self, start: int) -> bytes:
        self.shard.begin_level(start)
        return self.serialise_status_and_counters()

    def expand(self, orders: bytes) -> tuple[bytes, ...]:
        """Expand states. Return the counters, followed by the successors that each shard owns."""
        self.set_counters(orders)
        shard, number = self.shard, self.plan.shards
        if shard.needs_growth and not shard.try_grow(NO_LIMIT):
            raise MemoryError
        status = shard.expand()
        boxes = []
        for i in range(number):
            sent = int(shard.sent[i])
            first = i * self.box
            if sent:
                sent = self._unsent(shard.boxes, first, first + sent, self.filter, FILTER - 1)
            each = 8 * self.plan.record
            with self.code.view(shard.boxes, first * each, sent * each) as view:
                boxes.append(bytes(view))
        return (self.serialise_status_and_counters(status), *boxes)

    def insert_received(self, *boxes: bytes) -> bytes:
        """Insert the new states among the successors that the other workers sent."""
        shard, status = self.shard, Status.EDGE
        for data in boxes:
            if data and status is Status.EDGE:
                with self.code.view(self.inbox, 0, len(data)) as view:
                    view[:] = data
                status = Status(
                    self._accept(
                        shard.keys, shard.parents, shard.acts, shard.table, shard.meta,
                        shard.counts, self.inbox, 0, len(data) // (8 * self.plan.record),
                        shard.extra_state_memory, shard.scratch,
                    )
                )  # fmt: skip
        return self.serialise_status_and_counters(status)

    def recount(self, end: int) -> bytes:
        self.shard.recount_steps(end)
        return self.serialise_status_and_counters()
