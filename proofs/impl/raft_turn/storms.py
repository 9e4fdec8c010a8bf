"""Random runs of the real nodes of ``impl/cluster``, with slow syncs and crashes, under monitors.

This tests the assumption ``host``: that ``serve`` and ``ballotproof.raft`` call the proved rules as
the model does, and do nothing else before a sync.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from random import Random
from typing import Any

from ....impl.cluster.durable_state import (
    AtomicDiskUpdate,
    DurableState,
    LogPosition,
    apply_disk_update,
)
from ....impl.cluster.messages import Letter, Pulse
from ....impl.cluster.node import Node, PendingWritesAndMessages
from ....impl.cluster.request_types_and_json import Put
from ....impl.cluster.settings import Limits, Tuning
from ....impl.core import NodeId
from ....impl.raft.requests import AddLearner, AddVoter, ChangeMembership, Remove, Transfer
from .monitor import History, Monitor

__all__ = ["Storm"]

SERVERS: tuple[NodeId, ...] = (0, 1, 2)
EVENTS = 900


@dataclass
class Process:
    node: Node
    monitor: Monitor
    syncing: tuple[PendingWritesAndMessages, int] | None = None
    """The output of the turn that waits for the disk, and its last step."""
    hints: list[LogPosition] = field(default_factory=list)


class Client:
    """A request that never times out. A read checks what it sees."""

    deadline, over = 1 << 60, False

    def __init__(self, node: Node, needed: int) -> None:
        self.node, self.needed = node, needed

    def resume(self, value: Any = None) -> None:
        assert self.node.first.machine.index >= self.needed, "a read is stale"

    def end_with_result(self, result: Any) -> None:
        pass


class Storm:
    """Three servers, of which one or all are voters at first."""

    def __init__(self, chance: Random) -> None:
        self.chance, self.history, self.now = chance, History(), 0
        self.tuning = Tuning(
            heartbeat_ms=10,
            election_ms=60,
            snapshot_entries=chance.choice((6, 1000)),
            keep_entries=chance.choice((0, 4)),
        )
        founders = dict.fromkeys(SERVERS[: chance.choice((1, 3))], "")
        self.disks = {n: DurableState(founders if n in founders else {}) for n in SERVERS}
        self.network: list[tuple[NodeId, NodeId, list[Letter]]] = []
        self.late: list[tuple[NodeId, NodeId, list[Letter]]] = []
        self.cut: NodeId | None = None
        self.up = {n: self.start(n, []) for n in SERVERS}

    def start(self, n: NodeId, hints: list[LogPosition]) -> Process:
        chance, monitor = Random(self.chance.random()), Monitor(self.history)
        node = Node(n, self.disks[n], self.tuning, Limits(), chance, self.now, monitor)
        node.chores = lambda: self.maybe_compact(node, 0.2)
        if hints:
            node.replay_committed_entries_after_restart({0: self.chance.choice(hints[-9:])})
        monitor.note_machine_at(node.first.machine.index)
        return Process(node, monitor, hints=hints)

    def run(self) -> None:
        chance = self.chance
        for _ in range(EVENTS):
            self.now += 1
            p = self.up[chance.choice(SERVERS)]
            self.give_inputs(p.node)
            if chance.random() < 0.02:
                self.cut = chance.choice((*SERVERS, None, None, None))
            if p.syncing is None:
                self.take_turn(p)
            if chance.random() < 0.015:
                self.crash(p)
            elif p.syncing and (not p.syncing[0].records or chance.random() < 0.7):
                self.end_sync(p, *p.syncing)

    def give_inputs(self, node: Node) -> None:
        """Some of these are steps of the core, which may happen during a sync."""
        chance, replica = self.chance, node.first
        if self.late and chance.random() < 0.1:
            self.network.append(self.late.pop(chance.randrange(len(self.late))))
        node.inbox += [(sender, x) for sender, to, x in self.network if to == node.me]
        self.network = [x for x in self.network if x[1] != node.me]
        if chance.random() < 0.15:
            replica.enqueue_write(Put(key=b"k", value=b"v"), None, Client(node, 0))
        if chance.random() < 0.2:
            replica.readers.append(Client(node, max(self.history.applied)))
        self.maybe_compact(node, 0.02)
        if replica.is_leader and chance.random() < 0.08:
            other, members = chance.choice(SERVERS), replica.core.configuration.members
            if other not in members:
                replica.step_core(ChangeMembership((AddLearner(other),)))
            elif chance.random() < 0.4:
                change = chance.choice((AddVoter, Remove))(other)
                replica.step_core(chance.choice((Transfer(other), ChangeMembership((change,)))))

    def maybe_compact(self, node: Node, probability: float) -> None:
        if node.first.can_compact and self.chance.random() < probability:
            node.first.compact()

    def take_turn(self, p: Process) -> None:
        output, monitor = p.node.process_pending_inputs(self.now), p.monitor
        assert output.records == [(0, x) for _, x in monitor.records], "a record is not stored"
        monitor.records = []
        p.syncing = output, len(monitor.states) - 1
        self.send(p, output.early)
        self.check_reports(p)

    def end_sync(self, p: Process, output: PendingWritesAndMessages, step: int) -> None:
        me, p.syncing, p.monitor.synced = p.node.me, None, step
        self.disks[me] = apply_disk_update(self.disks[me], AtomicDiskUpdate(output.records))
        p.node.assert_stored(self.disks[me])
        p.monitor.reveal(step)
        self.send(p, output.late)
        p.node.on_records_synced()
        self.check_reports(p)

    def check_reports(self, p: Process) -> None:
        monitor, stable = p.monitor, p.node.first.stable
        stored = monitor.cores[monitor.synced]
        assert (stable.term, stable.log, stable.commit) == (stored.term, stored.log, stored.commit)
        hint = p.node.list_committed_positions()[0]
        assert hint.index <= self.history.certain, "a crash can undo the commit of a hint"
        assert stored.log.holds(hint.index, hint.term), "a hint is not on the disk"
        p.hints.append(hint)

    def crash(self, p: Process) -> None:
        me, records = p.node.me, p.syncing[0].records if p.syncing else []
        if records and self.chance.random() < 0.5:
            self.disks[me] = apply_disk_update(self.disks[me], AtomicDiskUpdate(records))
            assert p.syncing is not None
            kept = p.monitor.states[p.syncing[1]]
            self.history.certain = max(self.history.certain, kept.commit)
        self.up[me] = self.start(me, p.hints)

    def send(self, p: Process, frames: dict[NodeId, list[Letter]]) -> None:
        me = p.node.me
        for to, every in frames.items():
            letters = [x for x in every if not isinstance(x[1], Pulse)]
            for _, note in letters:
                p.monitor.note_sent(to, note)
            if letters and self.cut not in (me, to):
                self.network.append((me, to, letters))
            if letters and self.chance.random() < 0.1:
                self.late.append((me, to, letters))
