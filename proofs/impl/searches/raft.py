"""A finite cluster that runs the Raft core's ``step``, with all of its features in combination.

Each server has a disk and a state machine. A running timer may fire at any time, but with leases
the election timer waits for a common clock. A crash within a step is a restart before it, or one
after it with the loss of messages. Lost disks and clock drift are left to the simulator.
"""

# The core's instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from typing import Self

from msgspec import Struct
from msgspec.structs import replace

from ....spec.lang import (
    Const,
    Holds,
    Map,
    Model,
    Protocol,
    action,
    assumption,
    invariant,
    require,
    step_invariant,
)
from .raft_instance import Command, Data, Entry, Id, Log, core

__all__ = ["MODELS", "RaftCluster"]

Role, Timer = core.Role, core.Timer
ELECTION_TICKS = 2


class Host(Struct, frozen=True):
    """A server with its disk, clock and state machine. From ``due`` on, it may time out."""

    server: core.Server
    disk: core.Durable
    now: int = 0
    machine: Data = ()
    due: int = 0


class Outcome(Struct, frozen=True):
    """What the rest of the cluster sees of a step."""

    sent: frozenset[core.Send]
    elected: frozenset[tuple[int, Id]]
    applied: frozenset[tuple[int, int, Entry]]


def carry_out(old: Host, result: tuple[core.Server, core.Effects]) -> tuple[Host, Outcome]:
    """Do what ``impl.core`` requires of a host."""
    s, effects = result
    disk, machine, due = old.disk, old.machine, old.due
    applied: frozenset[tuple[int, int, Entry]] = frozenset()
    for effect in effects:
        match effect:
            case core.Persist(record):
                assert effect == effects[0], "an effect precedes the record"
                disk = core.written(disk, record)
            case core.SetTimer(Timer.ELECTION, least):
                due = old.now + least if s.config.lease_ticks else 0
            case core.Deliver(core.Applied(index, entry)):
                assert index == len(machine) + 1, "an entry is skipped or repeated"
                machine = (*machine, entry.term)
                applied |= {(s.term, index, entry)}
            case core.Deliver(core.Restored(snapshot)):
                assert len(snapshot.data) >= len(machine), "the state machine goes back"
                machine = snapshot.data
            case core.Deliver(core.ReadReady(name)):
                assert len(machine) >= name, "a read misses an entry that was applied before it"
            case _:
                pass
    sent = frozenset(e for e in effects if isinstance(e, core.Send))
    elected = frozenset(
        (s.term, a) for a in (s.me,) if led_term(s) not in (None, led_term(old.server))
    )
    return Host(s, disk, old.now, machine, due), Outcome(sent, elected, applied)


def led_term(s: core.Server) -> int | None:
    return s.term if s.role is Role.LEADER else None


def run(host: Host, given: core.Input) -> tuple[Host, Outcome]:
    return carry_out(host, core.step(host.server, given))


class RaftCluster(Protocol):
    """Servers that run the Raft core."""

    pre_vote = Const[bool]()
    check_quorum = Const[bool]()
    leases = Const[bool]()
    window = Const[int]()
    """Above 0, messages also carry two entries, and rejections carry hints."""
    candidates = Const[int]()
    """How many of the servers start elections by themselves."""
    max_term = Const[int]()
    max_restarts = Const[int]()
    max_requests = Const[int]()
    """Commands, reads, snapshots, transfers, changes of the members and hints, all together."""
    in_flight = Const[int]()
    """The network holds this many broadcasts. With 0, it keeps every message and repeats it."""

    hosts: Map[Id, Host]
    sent: Map[tuple[Id, Id], frozenset[core.Message]]
    restarts: int
    requests: int
    leaders: frozenset[tuple[int, Id]]
    """Each server that has ever led, with its term."""
    applied: frozenset[tuple[int, int, Entry]]
    """Each entry that a server has ever applied, after the server's term and the entry's index."""

    @assumption
    def valid_config(self) -> bool:
        return self.window >= 0 and (self.check_quorum or not self.leases)

    def init(self) -> None:
        self.hosts = Map({a: Host(self.recover(a, core.Durable())[0], core.Durable()) for a in Id})
        self.sent = Map({(a, b): frozenset() for a in Id for b in Id})
        self.restarts = self.requests = 0
        self.leaders = frozenset()
        self.applied = frozenset()

    def recover(self, node: Id, disk: core.Durable) -> tuple[core.Server, core.Effects]:
        config = core.Config(
            heartbeat_ticks=1,
            election_ticks=ELECTION_TICKS,
            most_entries=2 if self.window else 1,
            window=self.window,
            backtrack=self.window > 0,
            pre_vote=self.pre_vote,
            check_quorum=self.check_quorum,
            lease_ticks=1 if self.leases else 0,
            chunk_bytes=1,
            keep_entries=0,
        )
        return core.recovered(node, core.Configuration(tuple(Id)), disk, config)

    def publish(self, node: Id, result: tuple[Host, Outcome]) -> None:
        """Take a step, unless it exceeds a bound or has no effect."""
        host, outcome = result
        require(host.server.term <= self.max_term and host.server.reads.round <= 2)
        require(host != self.hosts[node] or bool(outcome.sent))
        self.hosts[node] = host
        if outcome.elected or outcome.applied:
            self.leaders |= outcome.elected
            self.applied |= outcome.applied
        if outcome.sent:
            for to in Id:
                self.sent[node, to] |= {e.message for e in outcome.sent if e.to == to}
            if self.in_flight:
                count = sum(len(self.sent[a, b]) for a in Id for b in Id)
                require(count <= self.in_flight * (len(Id) - 1))

    # -------------------------------------------------------------------------------- actions
    @action
    def receive(self, node: Id, sender: Id, m: core.Message) -> None:
        """A message arrives."""
        require(m in self.sent[sender, node])
        if self.in_flight:
            self.sent[sender, node] -= {m}
        self.publish(node, run(self.hosts[node], core.Receive(sender, m)))

    @action
    def lose(self, node: Id, sender: Id, m: core.Message) -> None:
        """A message is lost, which makes room for another."""
        require(self.in_flight > 0)
        require(m in self.sent[sender, node])
        self.sent[sender, node] -= {m}

    @action
    def timeout(self, node: Id, timer: core.Timer) -> None:
        """A timer fires, after all clocks have advanced as far as it needs."""
        require(is_running(self.hosts[node].server, timer, self.candidates))
        if timer is Timer.ELECTION and self.hosts[node].due > self.hosts[node].now:
            now = self.hosts[node].due
            require(now < ELECTION_TICKS * self.max_term)
            for a in Id:
                self.hosts[a] = replace(self.hosts[a], now=now)
        host = self.hosts[node]
        self.publish(node, run(host, core.TimerExpired(timer, host.now)))

    @action
    def restart(self, node: Id) -> None:
        """A server crashes, and recovers from its disk."""
        require(self.restarts < self.max_restarts)
        self.restarts += 1
        old = self.hosts[node]
        result = carry_out(Host(old.server, old.disk, old.now), self.recover(node, old.disk))
        self.publish(node, result)

    @action
    def request(self, node: Id, request: core.Input) -> None:
        """A client or the host asks for something, and the server acts on it."""
        require(self.requests < self.max_requests)
        require(request in requests_to(self.hosts[node], self.last_applied()))
        self.requests += 1
        self.publish(node, run(self.hosts[node], request))

    # ----------------------------------------------------------------------------- properties
    def last_applied(self) -> int:
        return max((i for _, i, _entry in self.applied), default=0)

    def log(self, node: Id) -> Log:
        return self.hosts[node].server.log

    def term(self, node: Id) -> int:
        return self.hosts[node].server.term

    def leads(self, node: Id) -> bool:
        return self.hosts[node].server.role is Role.LEADER

    @invariant
    def election_safety(self) -> bool:
        """At most one server is ever elected in a term."""
        return all(a == b for t, a in self.leaders for u, b in self.leaders if t == u)

    @step_invariant
    def leader_append_only(self, after: Self) -> bool:
        """A leader never overwrites or deletes an entry, except by compaction."""
        return all(
            after.log(a).last_index >= self.log(a).last_index
            and agree_up_to(self.log(a), after.log(a), self.log(a).last_index)
            for a in Id
            if after.hosts[a] != self.hosts[a] and after.log(a) != self.log(a)
            if self.leads(a) and after.leads(a)
        )

    @invariant
    def log_matching(self) -> bool:
        """Two logs with the same term at an index have the same entries up to there."""
        return all(
            agree_up_to(self.log(a), self.log(b), i)
            for a in Id
            for b in Id
            if a < b
            for i in range(self.log(a).base, self.log(a).last_index + 1)
            if i >= self.log(b).base and self.log(b).holds(i, self.log(a).term_at(i))
        )

    @invariant
    def leader_completeness(self) -> bool:
        """An entry that is applied in a term is in the log of each leader from that term on."""
        return all(
            self.log(a).holds(i, entry.term)
            for a in Id
            if self.leads(a)
            for term, i, entry in self.applied
            if self.term(a) >= term
        )

    @invariant
    def state_machine_safety(self) -> bool:
        """All servers apply the same entry at an index, directly or through a snapshot."""
        return all(
            x == y for _, i, x in self.applied for _t, j, y in self.applied if i == j
        ) and all(
            self.hosts[a].machine[i - 1] == x.term
            for a in Id
            for _, i, x in self.applied
            if i <= len(self.hosts[a].machine)
        )

    @invariant
    def committed_is_applied(self) -> bool:
        """A state machine has exactly the committed entries, and a snapshot has no others."""
        return all(
            len(h.machine) == h.server.commit >= h.server.snapshot_index
            for h in self.hosts.values()
        )

    @invariant
    def stored(self) -> bool:
        """A restart would recover the durable state that a server has in memory."""
        return all(self.recovers(h) for h in self.hosts.values())

    def recovers(self, host: Host) -> bool:
        s = host.server
        return (
            host.disk == core.Durable(s.term, s.voted_for, s.log, s.snapshot, s.counts)
            and self.recover(s.me, host.disk)[0].configurations == s.configurations
        )


def is_running(s: core.Server, timer: core.Timer, candidates: int) -> bool:
    if s.role is not Role.LEADER:
        return timer is Timer.ELECTION and (s.recent or sum(a < s.me for a in Id) < candidates)
    return (
        timer is Timer.HEARTBEAT
        or (timer is Timer.QUORUM and s.config.check_quorum)
        or (timer is Timer.TRANSFER and s.transfer is not None)
    )


def requests_to(host: Host, last_applied: int) -> frozenset[core.Input]:
    """A read is named after the last index that any server has applied."""
    found: frozenset[core.Input] = frozenset(
        core.Compact(i, host.machine) for i in (len(host.machine), host.server.log.last_index)
    )
    if host.server.role is not Role.LEADER:
        return found | {core.ForgetLeader()}
    found |= {core.Propose(Command()), core.Read(last_applied, host.now)}
    for a in Id:
        found |= {
            core.Transfer(a),
            core.Unreachable(a),
            core.ChangeMembership((core.AddVoter(a),)),
            core.ChangeMembership((core.Remove(a),)),
            core.ChangeMembership((core.AddLearner(a),), core.Transition.JOINT),
        }
    return found


def agree_up_to(a: Log, b: Log, n: int) -> bool:
    """Whether two logs have the same entries up to index n, where neither is compacted."""
    return all(a.at(i) == b.at(i) for i in range(a.base + 1, n + 1) if i > b.base)


FIGURE_2 = {"pre_vote": False, "check_quorum": False, "leases": False, "window": 0}
DEPLOYED = {"pre_vote": True, "check_quorum": True, "leases": False, "window": 2}
BOUNDS = {"candidates": 2, "max_term": 2, "max_restarts": 1, "max_requests": 1, "in_flight": 1}

MODELS = [
    Model(
        name="Figure 2, 3 servers, 2 terms",
        protocol=RaftCluster,
        sizes={Id: 3},
        constants=FIGURE_2 | BOUNDS | {"candidates": 3, "max_requests": 0},
        expect=Holds(),
    ),
    Model(
        name="all features, 2 servers, 2 terms",
        protocol=RaftCluster,
        sizes={Id: 2},
        constants=DEPLOYED | BOUNDS | {"leases": True},
        expect=Holds(),
    ),
    Model(
        name="requests, 3 servers, 2 terms",
        protocol=RaftCluster,
        sizes={Id: 3},
        constants=FIGURE_2 | BOUNDS | {"max_restarts": 0},
        expect=Holds(),
    ),
    Model(
        name="requests, 3 servers, 1 term",
        protocol=RaftCluster,
        sizes={Id: 3},
        constants=DEPLOYED | BOUNDS | {"candidates": 1, "max_term": 1, "max_restarts": 0},
        expect=Holds(),
        slow=True,
    ),
    Model(
        name="pre-vote and pipelining, 3 servers, 2 terms",
        protocol=RaftCluster,
        sizes={Id: 3},
        constants=DEPLOYED | BOUNDS | {"max_requests": 0, "max_restarts": 0},
        expect=Holds(),
        slow=True,
    ),
]
