"""Leases from a quorum: at any moment at most one node believes that it holds the lease.

**Problem** A leader may answer reads by itself only while no other can exist. Nodes share no clock,
but their clocks run at nearly the same rate.

**Source** C. Gray and D. Cheriton, "Leases" (SOSP 1989), section 5, with the quorum and the
diskless acceptors of M. Trencseni, A. Gazso and H. Reinhardt, "PaxosLease" (2012).

**Left out** Ballots, which let one of several competing proposers win, and the early release of a
lease. A node that asks again gives up its lease until a quorum has renewed it.
"""

from __future__ import annotations

from ..lang import (
    Const,
    Durable,
    Holds,
    Model,
    QuorumOf,
    Sort,
    constraint,
    invariant,
    reachable,
    record,
)
from ..lang.cluster import Cluster
from ..lang.node import Node

LEASE_MS = 1000  # on the holder's clock
PROMISE_MS = 1200  # on the grantor's clock, which may be 10% faster


class Id(Sort, prefix="s"):
    """A node."""


class Quorum(QuorumOf[Id]):
    """A set of nodes that may grant the lease: by default, a majority."""


@record
class Acquire:
    """A client asks a node to take the lease, or to renew it."""


@record
class Ask:
    round: int


@record
class Grant:
    round: int


class Lease(Node[Id, Ask | Grant, int]):
    """A node. It outputs its round when a quorum has granted it the lease."""

    max_drift_percent = 10
    now: int = 0  # the milliseconds since its latest start

    # The proposer.
    round: Durable[int] = 0  # so that no grant from before a restart counts
    expires: int = 0  # when the lease of this round ends
    grants: frozenset[Id] = frozenset()
    # The grantor. After a start it keeps whatever promise it may have forgotten.
    promised_until: int = PROMISE_MS
    promised_to: Id | None = None

    def holds_lease(self) -> bool:
        return self.now < self.expires and any(all(n in self.grants for n in q) for q in Quorum)

    def on_request(self, request: Acquire) -> None:
        """The lease counts from before it is asked for, so it ends before any promise does."""
        self.round += 1
        self.expires = self.now + LEASE_MS
        self.grants = frozenset()
        self.broadcast(Ask(self.round))

    def on_message(self, sender: Id, message: Ask | Grant) -> None:
        match message:
            case Ask():
                self.on_ask(sender, message)
            case Grant():
                self.on_grant(sender, message)

    def on_ask(self, sender: Id, m: Ask) -> None:
        """Promise to grant to no other node for longer than the lease can last."""
        if self.now >= self.promised_until or self.promised_to == sender:
            self.promised_until = self.now + PROMISE_MS
            self.promised_to = sender
            self.send(sender, Grant(m.round))

    def on_grant(self, sender: Id, m: Grant) -> None:
        if m.round == self.round and self.now < self.expires and not self.holds_lease():
            self.grants |= {sender}
            if self.holds_lease():
                self.output(self.round)


class LeaseCluster(Cluster[Lease]):
    """Nodes that compete for a lease."""

    max_rounds = Const[int]()  # bounds the search; a proof covers any number

    @invariant
    def one_holder(self) -> bool:
        """No two nodes hold the lease at once, each by its own clock."""
        return all(
            a == b
            for a in Id
            for b in Id
            if self.nodes[a].holds_lease() and self.nodes[b].holds_lease()
        )

    @reachable
    def lease_passed_on(self) -> bool:
        """Two nodes get the lease, one after the other."""
        return any(a != b for a, _ in self.outputs for b, _ in self.outputs)

    @constraint
    def few_rounds(self) -> bool:
        return sum(self.nodes[n].round for n in Id) <= self.max_rounds


MODELS = [
    Model(
        name="3 nodes, short ticks",  # in one, only a fast clock counts a whole lease
        protocol=LeaseCluster,
        sizes={Id: 3},
        constants={"max_rounds": 2, "ticks_ms": frozenset({950}), "max_time_ms": 2850},
        properties=["one_holder"],
        expect=Holds(),
    ),
    Model(
        name="3 nodes, 2 ticks",
        protocol=LeaseCluster,
        sizes={Id: 3},
        constants={"max_rounds": 2, "ticks_ms": frozenset({1200}), "max_time_ms": 2400},
        expect=Holds(),
    ),
]

COMPANIONS = {LeaseCluster: {"proof": "ballotproof.proofs.nodes.lease"}}
