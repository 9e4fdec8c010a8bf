"""Flexible Paxos that commits on two copies.

Bug: phase 1 still uses a majority. Seeded, not a reported bug: it breaks |Q1| + |Q2| > N of
Howard, Malkhi and Spiegelman, "Flexible Paxos: Quorum Intersection Revisited" (2016).

Needs 5 nodes.
"""

from dataclasses import dataclass

from ballotproof import (
    Cluster,
    Durable,
    Holds,
    Model,
    Node,
    Sort,
    TotalOrder,
    constraint,
    invariant,
    record,
)


class Id(TotalOrder, prefix="n"): ...


class Value(Sort): ...


@dataclass(frozen=True, order=True)
class Ballot:
    round: int
    node: Id


@record
class Put:
    value: Value


@record
class Prepare:
    ballot: Ballot


@record
class Accept:
    ballot: Ballot
    value: Value


@record
class Promise:
    ballot: Ballot
    vote: Accept | None


@record
class Accepted:
    ballot: Ballot
    value: Value


Message = Prepare | Accept | Promise | Accepted


class FlexiblePaxos(Node[Id, Message, Value]):
    round: Durable[int] = 0
    promised: Durable[Ballot | None] = None
    vote: Durable[Accept | None] = None
    phase: int = 0
    wanted: Value | None = None
    reports: dict[Id, Accept] = {}
    replies: frozenset[Id] = frozenset()

    def on_request(self, request: Put) -> None:
        self.wanted = request.value
        self.round += 1
        self.phase = 1
        self.reports = {}
        self.replies = frozenset()
        self.broadcast(Prepare(Ballot(self.round, self.me)))

    def propose(self, ballot: Ballot) -> None:
        self.phase = 2
        self.replies = frozenset()
        if len(self.reports) > 0:
            self.wanted = max(self.reports.values(), key=lambda v: v.ballot).value
        if self.wanted is not None:
            self.broadcast(Accept(ballot, self.wanted))

    def on_message(self, sender: Id, m: Message) -> None:
        if isinstance(m, Prepare):
            if self.promised is None or m.ballot > self.promised:
                self.promised = m.ballot
                self.send(sender, Promise(m.ballot, self.vote))
        elif isinstance(m, Accept):
            if self.promised is None or m.ballot >= self.promised:
                if self.vote is None or self.vote.ballot < m.ballot:
                    self.promised = m.ballot
                    self.vote = m
                    self.send(sender, Accepted(m.ballot, m.value))
        elif m.ballot.round != self.round:
            return
        elif isinstance(m, Promise) and self.phase == 1:
            self.replies |= {sender}
            if m.vote is not None:
                self.reports[sender] = m.vote
            if 2 * len(self.replies) > len(Id):
                self.propose(m.ballot)
        elif isinstance(m, Accepted) and self.phase == 2:
            self.replies |= {sender}
            if len(self.replies) >= 2:
                self.phase = 0
                self.output(m.value)


class FlexiblePaxosCluster(Cluster[FlexiblePaxos]):
    @invariant
    def agreement(self) -> bool:
        return all(v == w for _, v in self.outputs for _, w in self.outputs)

    @constraint
    def small(self) -> bool:
        return sum(self.nodes[n].round for n in Id) <= 2


MODELS = [
    Model(
        name="small",
        protocol=FlexiblePaxosCluster,
        sizes={Id: 3, Value: 2},
        expect=Holds(),
    )
]
