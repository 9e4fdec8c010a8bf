"""Random runs of the servers of ``serve``, under a monitor of what the proofs assume of a host.

The runs have leases, unequal timeouts, two groups, bursts of writes, stalls, crashes, evicted
sessions, and snapshots that are loaded in the background.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from random import Random
from typing import Any

from msgspec import msgpack

from ....impl.cluster.commands import Proposal
from ....impl.cluster.durable_state import DurableState
from ....impl.cluster.messages import Letter, TellIndex
from ....impl.cluster.replica import SLOW_SNAPSHOT_BYTES
from ....impl.cluster.settings import Limits, Tuning
from ....impl.cluster.state_machine import EntryOutcome, StateMachine
from ....impl.cluster.trace import Tracer
from ....impl.core import NodeId, Receive, SetTimer, TimerExpired
from ....impl.host.simulator.cluster import SimulatedClientResponse, SimulatedCluster
from ....impl.raft import sessions
from ....impl.raft.messages import AppendReply, RequestVote, SnapshotReply, VoteReply
from ....impl.raft.records import Durable
from ....impl.raft.requests import Propose, Read
from ....impl.raft.server import Effects, Input, Server, Timer
from ....impl.raft.step import step

SERVERS: tuple[NodeId, ...] = (0, 1, 2)
TIMEOUT_MS = 120


def check_is_stored(disk: Durable, to: NodeId, m: object) -> None:
    """A message of Raft claims only what this synced disk has."""
    if isinstance(m, AppendReply | VoteReply | RequestVote) and disk.term <= m.term:
        assert disk.term == m.term, "a term leaves before its sync"
        if isinstance(m, AppendReply):
            assert m.match <= disk.log.last_index, "an entry is acknowledged before its sync"
        elif isinstance(m, VoteReply):
            assert not m.granted or disk.voted_for == to, "a vote leaves before its sync"


def check_letters(disk: DurableState, frames: Mapping[NodeId, list[Letter]]) -> None:
    for to, letters in frames.items():
        for group, note in letters:
            check_is_stored(disk.groups.get(group) or Durable(), to, note)


def create_machine(most: int, group: int, index: int, snapshot: bytes | None) -> StateMachine:
    machine = StateMachine(group, index, snapshot)
    machine.state.table = sessions.Sessions(most, machine.state.table.open)
    return machine


class DutyMonitor(Tracer):
    """Watches one start of one server. It reads the true time, and not the node's."""

    def __init__(self, world: ServeStorm, me: NodeId) -> None:
        super().__init__()
        self.world, self.timeout = world, world.timeouts[me]
        self.loyal_until = world.now + world.promises.get(me, 0)
        self.suspended_until = 0
        self.cores: dict[int, Server] = {}
        self.due: dict[tuple[int, Timer], int] = {}
        self.asked: dict[tuple[int, int], int] = {}
        self.told: list[tuple[int, int, int]] = []

    def record_replica_start(
        self, group: int, now: int, founders: tuple[NodeId, ...], core: Server
    ) -> None:
        self.cores[group], self.due[group, Timer.ELECTION] = core, now + self.timeout
        config = core.config
        assert (config.election_ticks, config.check_quorum) == (self.timeout, True)
        allowed = (self.timeout - 2) * 0.8 * self.world.has_leases
        assert config.lease_ticks <= allowed, "a lease leaves no room for the drift of clocks"

    def record_read_index_request(self, group: int, name: int) -> None:
        self.moment += 1
        self.asked[group, name] = self.moment

    def record_read_index_reply(self, group: int, note: TellIndex) -> None:
        self.told.append((group, self.asked[group, note.name], note.index))

    def record_served_read(self, machine: StateMachine, came: int) -> None:
        assert any(
            group == machine.group and came < moment and index <= machine.index
            for group, moment, index in reversed(self.told)
        ), "a read uses no confirmation that was requested after it arrived"

    def record_step(
        self, group: int, now: int, given: Input, core: Server, effects: Effects, *_: Any, **__: Any
    ) -> None:
        assert step(self.cores[group], given) == (core, effects), "a core changes outside `step`"
        self.cores[group], world = core, self.world
        assert getattr(given, "now", world.now) == world.now, "a core is given another time"
        match given:
            case TimerExpired(timer):
                promised = self.loyal_until if timer is Timer.ELECTION else 0
                assert now >= max(self.due.pop((group, timer)), promised), "a timer fires early"
            case Receive(sender, AppendReply() | SnapshotReply()):
                if world.has_leases and world.timeouts[sender] < self.timeout:
                    self.suspended_until = now + self.timeout
            case Read(may_use_lease=True):
                assert now >= self.suspended_until, "a lease rests on a shorter promise"
            case Propose(data):
                world.check_proposal(group, msgpack.decode(data, type=Proposal))
            case _:
                pass
        self.due |= {(group, e.timer): now + e.least for e in effects if isinstance(e, SetTimer)}

    def apply_entry_and_trace_session(
        self, machine: StateMachine, data: bytes
    ) -> EntryOutcome | None:
        """Apply an entry as a server without a tracer does."""
        done = machine.apply(data, StateMachine.execute_command)
        if done is not None and isinstance(done[1], sessions.Opened):
            self.world.owners[machine.group, done[1].session] = done[0].origin
        return done


class ServeStorm(SimulatedCluster):
    """Each write has a key of its own, whose version counts how often the write has run."""

    def __init__(self, chance: Random) -> None:
        self.has_leases = chance.random() < 0.8
        self.timeouts = [TIMEOUT_MS, TIMEOUT_MS, chance.choice((TIMEOUT_MS, 90))]
        self.owners: dict[tuple[int, int], int] = {}
        self.origins: list[int] = []
        self.batches: dict[tuple[int, int, int], sessions.Perform] = {}
        self.writes: dict[bytes, SimulatedClientResponse] = {}
        self.acknowledged: list[bytes] = []
        self.reads: list[SimulatedClientResponse] = []
        create = partial(create_machine, chance.choice((2, 1024)))
        super().__init__(
            3, chance.getrandbits(32), None, Limits(request_ms=900), create_machine=create
        )
        self.delay, self.sync, self.keeps_hints = (1, 6), (1, 6), chance.random() < 0.5

    def start(self, n: NodeId, rate: float = 1.0) -> None:
        self.tuning = Tuning(30, self.timeouts[n], self.has_leases, 12, 2, balance_ms=0)
        super().start(n)
        server = self.up[n]
        server.node.tracer = monitor = DutyMonitor(self, n)
        for group, replica in server.node.replicas.items():
            monitor.record_replica_start(group, self.now, (), replica.core)
            core, disk = replica.core, self.disks[n].groups.get(group) or Durable()
            restored = Durable(core.term, core.voted_for, core.log, core.snapshot, core.counts)
            assert restored == disk, "a core starts from another state than that of its disk"
            assert all(abs(replica.origin - x) >> 32 for x in self.origins), "names are used again"
            self.origins.append(replica.origin)
        server.node.slow_work.start_thread = lambda job: self.schedule_after(
            self.chance.randint(1, 60), partial(self._run_event_when_server_unpaused, server, job)
        )

    def crash(self, n: NodeId) -> None:
        self.up[n].node.fail_waiting_tasks()
        super().crash(n)

    def _send_messages(self, sender: NodeId, frames: dict[NodeId, list[Letter]]) -> None:
        check_letters(self.disks[sender], frames)
        super()._send_messages(sender, frames)

    def check_proposal(self, group: int, proposal: Proposal) -> None:
        if isinstance(x := proposal.operation, sessions.Perform):
            assert self.owners.get((group, x.session)) == proposal.origin, "another's session"
            first = self.batches.setdefault((group, x.session, x.sequence), x)
            assert first == x, "a number is used for two batches"
            assert x.answered <= x.sequence < x.answered + 32, "a wrong acknowledgement"

    def run_and_check(self) -> None:
        chance = self.chance
        self.wait_for_leader()
        if chance.random() < 0.6:
            self.call(0, "ranges/split", key=b"n")
            self.call(0, "ranges/move", key=b"n", group=1)
        if chance.random() < 0.4:
            self.call(0, "kv/put", key=b"large", value=bytes(SLOW_SNAPSHOT_BYTES))
        self.loss = chance.choice((0, 0.05))
        try:
            for _ in range(120):
                self.make_requests(chance.choice(SERVERS))
                self.maybe_fail(chance.choice(SERVERS))
                self.run(chance.choice((1, 10, 60)))
            self.cuts, self.loss = set(), 0
            self.run(1200)
            self.check_outcomes()
        finally:
            for n in list(self.up):
                self.crash(n)

    def make_requests(self, n: NodeId) -> None:
        for _ in range(self.chance.choices((0, 1, 3, 300), (40, 40, 20, 1))[0]):
            key = b"%c%d" % (self.chance.choice(b"az"), len(self.writes))
            self.writes[key] = self.ask(n, "kv/put", {"key": key, "value": b"v"})
            self.writes[key].then = partial(self.note_response, key)
        for key in self.acknowledged[-1:]:
            self.read(n, key)

    def read(self, n: NodeId, key: bytes) -> None:
        """Look for a key that exists, with any form of linearizable request."""
        exists = [{"key": key, "target": "VERSION", "result": "GREATER", "version": 0}]
        ranges = [{"request_range": {"key": key, "serializable": x}} for x in (False, True)]
        options = {"range_end": key + b"\0", "count_only": True, "keys_only": True, "limit": 1}
        if self.chance.random() < 0.4:
            txn = {"compare": exists, "success": ranges[: self.chance.randrange(3)]}
            self.reads.append(self.ask(n, "kv/txn", txn))
        else:
            chosen = {name: x for name, x in options.items() if self.chance.random() < 0.25}
            self.reads.append(self.ask(n, "kv/range", {"key": key, **chosen}))

    def note_response(self, key: bytes, response: SimulatedClientResponse) -> None:
        if response.status == 200:
            self.acknowledged.append(key)
            if self.chance.random() < 0.2:
                self.read(self.chance.choice(SERVERS), key)

    def maybe_fail(self, n: NodeId) -> None:
        chance, dice = self.chance, self.chance.random()
        if dice < 0.1:
            self.up[n].resumes = self.now + chance.choice((40, 65, 65, 150, 400))
        elif dice < 0.17:
            inward, outward = {(x, n) for x in SERVERS}, {(n, x) for x in SERVERS}
            self.cuts = chance.choice((set(), inward, inward | outward))
        elif dice < 0.2:
            self.crash(n)
            self.promises[n] *= chance.choice((1, 2))  # as if the timeout had been longer
            self.start(n)
        elif dice < 0.25 and not (node := self.up[n].node).slow_work.jobs:
            if node.first.can_compact:
                node.first.compact(keeps_entries=False)

    def check_outcomes(self) -> None:
        for read in (x for x in self.reads if x.status not in (0, 503)):
            assert read.status == 200, f"a read fails, or its monitor does: {read.parts}"
            assert read.parts[0].keys() & {"count", "succeeded"}, "a read is stale"
        for server in self.up.values():
            machines = [x.machine for x in server.node.replicas.values()]
            for key, response in self.writes.items():
                found: Any = next(filter(None, (x.keys.get(key) for x in machines)), None)
                assert found is None or found.version == 1, "a write runs twice"
                if response.status == 200:
                    assert found is not None, "an acknowledged write is lost"
                    told = int(response.parts[0]["header"]["revision"])
                    assert told == found.mod_revision, "a write gets another's response"
                else:
                    assert response.status in (0, 503), "a write that may have run is refused"
