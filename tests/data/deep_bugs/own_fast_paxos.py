"""Fast Paxos: round 0 is fast, and classic rounds recover from collisions.

Bug: fast quorums of more than two thirds go with classic majorities. Seeded, not a reported
bug: it mixes the two choices of quorums in Lamport, "Fast Paxos" (2006).

Needs 7 nodes.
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
    fast: bool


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


class FastPaxos(Node[Id, Message, Value]):
    fast_votes: dict[Id, Value] = {}
    round: Durable[int] = 0
    promised: Durable[Ballot | None] = None
    vote: Durable[Accept | None] = None
    phase: int = 0
    wanted: Value | None = None
    reports: dict[Id, Accept] = {}
    replies: frozenset[Id] = frozenset()

    def on_request(self, request: Put) -> None:
        if request.fast:
            self.broadcast(Accept(Ballot(0, Id.first()), request.value))
            return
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
            top = max(v.ballot for v in self.reports.values())
            most = 0
            for n in sorted(Id):
                if n in self.reports and self.reports[n].ballot == top:
                    count = sum(1 for v in self.reports.values() if v == self.reports[n])
                    if count > most:
                        most = count
                        self.wanted = self.reports[n].value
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
        elif isinstance(m, Accepted) and m.ballot.round == 0:
            self.fast_votes[sender] = m.value
            if 3 * sum(1 for v in self.fast_votes.values() if v == m.value) > 2 * len(Id):  # BUG
                self.output(m.value)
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
            if 2 * len(self.replies) > len(Id):
                self.phase = 0
                self.output(m.value)


class FastPaxosCluster(Cluster[FastPaxos]):
    @invariant
    def agreement(self) -> bool:
        return all(v == w for _, v in self.outputs for _, w in self.outputs)

    @constraint
    def small(self) -> bool:
        return sum(self.nodes[n].round for n in Id) <= 1


MODELS = [
    Model(
        name="small",
        protocol=FastPaxosCluster,
        sizes={Id: 3, Value: 2},
        expect=Holds(),
    )
]
