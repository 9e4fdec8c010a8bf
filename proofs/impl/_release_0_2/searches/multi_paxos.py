"""A finite cluster that runs the Multi-Paxos core's ``step``, with compaction and changing groups.

A timer may fire at any time. A crash within a step is a restart before it, or one after it with the
loss of messages. The core is the instance that the proof reads.
"""

# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from .....spec.lang import (
    Const,
    Holds,
    Map,
    Model,
    Protocol,
    action,
    any_set,
    assumption,
    invariant,
    require,
)
from ..paxos.multi_servers import Applied, Command, Group, Id, core, host, step, wire

__all__ = ["MODELS", "MultiPaxosCluster"]

Outcome = tuple[frozenset[tuple[Id, wire.Message]], frozenset[tuple[int, wire.Entry]]]
"""The messages of a step with their recipients, and the entries that it executes."""


def carry_out(
    disk: core.Durable, executed: int, result: tuple[core.Server, core.Effects]
) -> tuple[core.Server, Outcome]:
    """Do what ``impl.core`` requires of a host. The disk and the application end as the server
    remembers them, so they need no state of their own."""
    s, effects = result
    entries: frozenset[tuple[int, wire.Entry]] = frozenset()
    for effect in effects:
        match effect:
            case host.Persist(record):
                assert effect == effects[0], "an effect precedes the record"
                disk = core.apply_record(disk, record)
            case host.Deliver(core.SlotChosen(slot, entry)):
                assert slot == executed + 1, "a slot is skipped or repeated"
                executed = slot
                entries |= {(slot, entry)}
            case host.Deliver(core.SnapshotInstalled(snapshot)):
                assert snapshot.state == Applied(snapshot.through), "a snapshot has another state"
                executed = snapshot.through
            case _:
                pass
    assert disk == s.durable, "the disk differs from the memory"
    assert executed == s.last_executed_slot, "an entry is not delivered"
    return s, (frozenset((e.to, e.message) for e in effects if isinstance(e, host.Send)), entries)


def run(s: core.Server, given: core.Input) -> tuple[core.Server, Outcome]:
    return carry_out(s.durable, s.last_executed_slot, step.step(s, given))


class MultiPaxosCluster(Protocol):
    """Servers that run the Multi-Paxos core."""

    window = Const[int]()
    max_ballots = Const[int]()
    max_restarts = Const[int]()
    max_requests = Const[int]()
    """Commands, snapshots and changes of the group, all together."""
    in_flight = Const[int]()
    """The network holds this many messages. Those of a step that do not fit are lost. With 0, it
    keeps every message and repeats it."""

    servers: Map[Id, core.Server]
    sent: Map[tuple[Id, Id], frozenset[wire.Message]]
    ballots: int
    restarts: int
    requests: int
    executed: frozenset[tuple[int, wire.Entry]]
    """All that any application was ever given."""

    @assumption
    def valid_options(self) -> bool:
        return self.window >= 1

    def init(self, founders: Group) -> None:
        require(all(len(founders) >= len(group) for group in Group))
        disk = core.initial_durable_state(founders)
        options = core.Options(
            window=self.window, most_entries=1, pre_vote=False, check_quorum=False
        )
        self.servers = Map({n: core.recover(n, disk, options)[0] for n in Id})
        self.sent = Map({(a, b): frozenset() for a in Id for b in Id})
        self.ballots = self.restarts = self.requests = 0
        self.executed = frozenset()

    def publish(self, node: Id, result: tuple[core.Server, Outcome]) -> None:
        server, (messages, entries) = result
        self.servers[node] = server
        self.executed |= entries
        if messages:
            for to in Id:
                self.sent[node, to] |= {m for b, m in messages if b == to}

    def has_room(self) -> bool:
        return self.in_flight == 0 or (
            sum(len(self.sent[a, b]) for a in Id for b in Id) <= self.in_flight
        )

    # -------------------------------------------------------------------------------- actions
    @action
    def receive(self, node: Id, sender: Id, m: wire.Message) -> None:
        """A message arrives."""
        require(self.has_room())
        require(m in self.sent[sender, node])
        if self.in_flight:
            self.sent[sender, node] -= {m}
        self.publish(node, run(self.servers[node], host.Receive(sender, m)))

    @action
    def lose(self, node: Id, sender: Id, m: wire.Message) -> None:
        """A message is lost, which makes room for another."""
        require(self.in_flight > 0)
        require(m in self.sent[sender, node])
        self.sent[sender, node] -= {m}

    @action
    def timeout(self, node: Id, timer: core.Timer) -> None:
        """A timer fires."""
        require(self.has_room())
        old = self.servers[node]
        self.publish(node, run(old, host.TimerExpired(timer)))
        if self.servers[node].durable.round != old.durable.round:
            require(self.ballots < self.max_ballots)
            self.ballots += 1

    @action
    def restart(self, node: Id) -> None:
        """A server crashes, and recovers from its disk."""
        require(self.restarts < self.max_restarts and self.has_room())
        self.restarts += 1
        s = self.servers[node]
        self.publish(node, carry_out(s.durable, 0, core.recover(node, s.durable, s.options)))

    @action
    def request(self, node: Id, request: core.Input) -> None:
        """A client or the host asks for something, and the server acts on it."""
        require(self.requests < self.max_requests and self.has_room())
        require(request in requests_to(self.servers[node]))
        self.requests += 1
        result = run(self.servers[node], request)
        require(result[0] != self.servers[node])
        self.publish(node, result)

    # ----------------------------------------------------------------------------- properties
    @invariant
    def agreement(self) -> bool:
        """No two servers execute different entries in one slot, before or after a restart."""
        return all(e == f for i, e in self.executed for j, f in self.executed if i == j)

    @invariant
    def groups_recovered(self) -> bool:
        """A restart would recover the groups that a server has in memory."""
        return all(
            core.recover(s.me, s.durable, s.options)[0].groups == s.groups
            for s in self.servers.values()
        )


def requests_to(s: core.Server) -> frozenset[core.Input]:
    found: frozenset[core.Input] = frozenset(
        core.Compact(i, Applied(i)) for i in range(1, s.last_executed_slot + 1)
    )
    if not s.is_leader:
        return found
    return found | {core.Propose(c) for c in Command} | {core.ChangeMembership(g) for g in Group}


BOUNDS = {"window": 1, "max_ballots": 2, "max_restarts": 1, "max_requests": 1, "in_flight": 1}

MODELS = [
    Model(
        name="3 servers, 2 ballots, 1 request",
        protocol=MultiPaxosCluster,
        sizes={Id: 3, Command: 1},
        constants=BOUNDS,
        expect=Holds(),
    ),
    Model(
        name="2 servers, 2 ballots, 2 requests",
        protocol=MultiPaxosCluster,
        sizes={Id: 2, Command: 1},
        quorums={Group: any_set},
        constants=BOUNDS | {"max_requests": 2},
        expect=Holds(),
    ),
    Model(
        name="3 servers, 2 ballots, 2 requests",
        protocol=MultiPaxosCluster,
        sizes={Id: 3, Command: 1},
        constants=BOUNDS | {"max_requests": 2, "max_restarts": 0},
        expect=Holds(),
        slow=True,
    ),
]
