"""Reads under a lease: a leader needs no round of confirmation while no other can be elected.

**Problem** With :mod:`.read_index`, every read waits for a round trip to a quorum.

**Promise** Reads are linearizable as long as clocks drift by at most 10%. A healthy leader answers
a read without any message.

**Source** D. Ongaro, "Consensus: Bridging Theory and Practice" (2014), section 6.4.1.

**Modelled** A follower that answers a `Renew` promises to vote for nobody for some time, and so
grants a slightly shorter lease. Without a lease from a quorum, the leader falls back on ReadIndex.

**Departures** With ``ReadOnlyLeaseBased``, etcd-raft serves reads until check-quorum makes the
leader step down, and counts ticks. Here a lease ends on the clock, so a paused leader is safe.
"""

from __future__ import annotations

from ...lang import Holds, Model, record
from ...lang.cluster import Cluster
from ..raft import ELECTION_TIMEOUT_MS, Command, Id, RequestVote, Role
from .feature import AnyMessage
from .read_index import ReadAt, ReadIndex, ReadIndexCluster

__all__ = ["MODELS", "Renew", "Grant", "Takeover", "LeaseReads", "LeaseReadsCluster"]

PROMISE_MS = ELECTION_TIMEOUT_MS
LEASE_MS = 250  # on a clock that runs 10% faster, this is still less than the promise


@record
class Renew:
    term: int
    until: int  # on the leader's clock


@record
class Grant:
    term: int
    until: int


@record
class Takeover:
    """With a transfer: the leader of the term before has given up its lease."""

    request: RequestVote


class LeaseReads(ReadIndex):
    """A server that reads locally while a quorum has promised to elect no other."""

    max_drift_percent = 10

    now: int = 0
    promised_until: int = PROMISE_MS  # a restart may have erased a promise
    granted: dict[Id, int] = {}  # until when each follower's promise certainly lasts
    has_handed_over: bool = False

    # --------------------------------------------------------------------------------- the leader
    def replicate(self) -> None:
        super().replicate()
        for peer in Id:
            if peer != self.me:
                self.send(peer, Renew(self.current_term, self.now + LEASE_MS))

    def lease_end(self, m: Grant) -> int:
        """A lease counts from when the leader asked. The answer may have taken any time."""
        return m.until

    def has_lease(self) -> bool:
        bound = frozenset(s for s in Id if s == self.me or self.now < self.granted.get(s, 0))
        return self.is_confirmed(bound) and not self.has_handed_over

    def may_read_locally(self) -> bool:
        return self.role == Role.LEADER and self.may_serve_read() and self.has_lease()

    def read(self) -> None:
        """A local read takes a number too, or a late answer to the last one would count for it."""
        if self.may_read_locally():
            self.number_read()
            self.is_reading, self.awaited = True, self.read_index()
            self.reply_if_applied()
        else:
            super().read()

    def on_ask_index(self, reader: Id, number: int) -> None:
        if self.may_read_locally():
            self.send(reader, ReadAt(number, self.read_index()))
        else:
            super().on_ask_index(reader, number)

    def hand_over(self) -> None:
        """Also if the transfer times out: its message may still arrive."""
        super().hand_over()
        self.has_handed_over = True

    def enter_term(self, term: int) -> None:
        super().enter_term(term)
        self.granted, self.has_handed_over = {}, False

    # --------------------------------------------------------------------------------- a follower
    def is_bound(self) -> bool:
        return self.now < self.promised_until

    def campaign(self) -> None:
        """A candidate votes for itself, so it must keep its promise too."""
        if self.is_bound():
            self.set_timer("timer", ELECTION_TIMEOUT_MS)
        else:
            super().campaign()

    def take_over(self) -> None:
        self.promised_until = 0
        super().take_over()
        if self.role == Role.CANDIDATE:  # the only voter has won already
            last = len(self.log)
            self.broadcast(Takeover(RequestVote(self.current_term, last, self.term_at(last))))

    def on_renew(self, sender: Id, m: Renew) -> None:
        """A server that is a term ahead tells the leader, since the others ignore its requests."""
        if self.catch_up(m.term):
            self.promised_until = self.now + PROMISE_MS
            self.send(sender, Grant(self.current_term, m.until))
        else:
            self.send(sender, Grant(self.current_term, 0))

    def on_message(self, sender: Id, message: AnyMessage | Renew | Grant | Takeover) -> None:
        match message:
            case Renew():
                self.on_renew(sender, message)
            case Grant():
                if self.catch_up(message.term) and self.role == Role.LEADER:
                    self.granted[sender] = max(self.granted.get(sender, 0), self.lease_end(message))
            case Takeover(request):
                if request.term > self.current_term:
                    self.enter_term(request.term)
                    self.on_request_vote(sender, request)
            case RequestVote() if self.is_bound():
                pass
            case _:
                super().on_message(sender, message)


class LeaseReadsCluster(ReadIndexCluster, Cluster[LeaseReads]):
    """Servers that read under a lease. They inherit the invariant `linearizable`."""


MODELS = [
    Model(
        name="2 servers, 2 calls",
        protocol=LeaseReadsCluster,
        sizes={Id: 2, Command: 1},
        constants={
            "max_term": 1,
            "max_log": 1,
            "max_calls": 2,
            "ticks_ms": frozenset({300}),
            "max_time_ms": 300,
        },
        expect=Holds(),
    ),
]

COMPANIONS = {
    LeaseReads: {"promise": "ballotproof.spec.nodes.features._promises::leader_reads_locally"},
}
