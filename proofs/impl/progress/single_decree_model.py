"""Servers that run the single-decree core, and whose faults may end.

The model of the safety proof ignores addresses, and can deliver a message for ever. Here a message
reaches only its addressee, and only once after the faults. A timer fires only if it was set.
"""

# The core's instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from typing import Any

from ....impl import core as real_host
from ....impl.paxos import ballot, single_decree
from ....spec.lang import Map, Protocol, action, leads_to, require, weakly_fair
from ....spec.lang.instantiation import instantiate
from ....spec.lang.restriction import trust
from ..paxos.single_decree import Group, Id, Value

__all__ = ["FAIRNESS", "SettlingPaxos", "core", "send_to_each"]


def send_to_each(
    members: frozenset[Id], message: core.Message, but: Id | None = None
) -> core.Effects:
    """Stands for ``send_to_all``, which may have another order."""
    return tuple(core.Send(to, message) for to in Id if to in members and to != but)


core: Any = instantiate(
    real_host,
    ballot,
    single_decree,
    without=("Receive.now", "TimerExpired.now"),
    replacing={
        real_host: {"NodeId": Id, "Members": frozenset[Id], "send_to_all": send_to_each},
        single_decree: {"Value": Value},
    },
)[-1]


class SettlingPaxos(Protocol):
    """Servers that run the single-decree core, of which a majority may become healthy."""

    members: frozenset[Id]
    servers: Map[Id, core.Server]
    network: frozenset[tuple[Id, Id, core.Message]]  # with sender and addressee
    armed: frozenset[Id]  # the servers whose timer is set
    settled: bool  # whether the faults have ended
    healthy: frozenset[Id]  # those that stay up and connected
    leader: Id  # the only one of them that has a client, and whose timer fires
    wanted: Value  # what that client asks for
    is_answered: bool  # whether it has delivered a value since

    def init(self, members: Group, value: Value) -> None:
        self.wanted = value
        self.members = frozenset(members)
        self.servers = Map({n: core.recover(n, frozenset(members), core.Durable()) for n in Id})
        self.network = frozenset()
        self.armed = frozenset()
        self.settled = False
        self.healthy = frozenset()
        self.leader = Id.first()
        self.is_answered = False

    def handle(self, n: Id, given: core.Input) -> None:
        s, effects = core.step(self.servers[n], given)
        self.servers[n] = s
        self.network |= {
            (n, e.to, e.message)
            for e in effects
            if isinstance(e, core.Send) and (not self.settled or e.to in self.healthy)
        }
        if any(isinstance(e, core.SetTimer) for e in effects):
            self.armed |= {n}
        if self.settled and n == self.leader and any(isinstance(e, core.Deliver) for e in effects):
            self.is_answered = True

    def is_majority(self, servers: frozenset[Id]) -> bool:
        strangers = frozenset(Id) - self.members
        return len(servers - strangers) >= len(self.members) // 2 + 1

    @action
    def settle(self, leader: Id, healthy: Group) -> None:
        """The faults end, in any state. The last of them loses every message in flight."""
        require(not self.settled and leader in healthy)
        require(all(a in self.members for a in healthy) and self.is_majority(frozenset(healthy)))
        self.settled = True
        self.leader = leader
        self.healthy = frozenset(healthy)
        self.network = frozenset()

    @action
    def restart(self, n: Id) -> None:
        """A server crashes. By the safety proof, its disk has its durable state."""
        require(not self.settled)
        self.servers[n] = core.recover(n, self.members, self.servers[n].durable)
        self.armed -= {n}

    @action
    def propose(self, n: Id, value: Value) -> None:
        """A client asks."""
        require(not self.settled)
        self.handle(n, core.Propose(value))

    @action
    def retry(self) -> None:
        """The leader's client asks, or asks again."""
        require(self.settled)
        self.handle(self.leader, core.Propose(self.wanted))

    @action
    def timeout(self, n: Id) -> None:
        """A timer fires."""
        require(not self.settled)
        self.expire(n)

    @action
    def leader_timeout(self) -> None:
        """After the faults, the leader's timer is slower than the messages."""
        require(self.settled and not self.network)
        self.expire(self.leader)

    def expire(self, n: Id) -> None:
        require(n in self.armed)
        self.armed -= {n}
        self.handle(n, core.TimerExpired(core.Retry()))

    @action
    def receive(self, n: Id, sender: Id, m: core.Message) -> None:
        """A message arrives, in any order."""
        require(m in frozenset(x for a, to, x in self.network if a == sender and to == n))
        if self.settled:
            self.network -= {(sender, n, m)}
        self.handle(n, core.Receive(sender, m))

    @leads_to
    def decides(self) -> tuple[bool, bool]:
        """Once the faults have ended, the leader tells its client the chosen value."""
        return self.settled, self.is_answered


trust(SettlingPaxos, send_to_all="it sends the message to each of the given servers")

FAIRNESS = [
    weakly_fair(SettlingPaxos.retry),
    weakly_fair(SettlingPaxos.leader_timeout),
    weakly_fair(SettlingPaxos.receive),
]
