"""A CASPaxos-like register with put-if-absent and get.

Bug: a read returns the highest accepted value without writing it back. Transplanted: this is
the new-old inversion that the write-back prevents in Attiya, Bar-Noy and Dolev, "Sharing Memory
Robustly in Message-Passing Systems" (1995).

Needs 3 nodes.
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
class PutIfAbsent:
    value: Value


@record
class Get: ...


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


@dataclass
class Register:
    """A register that is written once."""

    value: Value | None = None

    def apply(self, request: PutIfAbsent | Get) -> Value | None:
        if isinstance(request, PutIfAbsent) and self.value is None:
            self.value = request.value
        return self.value


class CasPaxos(Node[Id, Message]):
    linearizable_as = Register
    reading: bool = False
    round: Durable[int] = 0
    promised: Durable[Ballot | None] = None
    vote: Durable[Accept | None] = None
    phase: int = 0
    wanted: Value | None = None
    reports: dict[Id, Accept] = {}
    replies: frozenset[Id] = frozenset()

    def on_request(self, request: PutIfAbsent | Get) -> None:
        self.reading = isinstance(request, Get)
        self.wanted = request.value if isinstance(request, PutIfAbsent) else None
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
        if self.reading:
            self.reply(self.wanted)  # BUG: no phase 2
        elif self.wanted is not None:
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
            if 2 * len(self.replies) > len(Id):
                self.phase = 0
                self.reply(m.value)


class CasPaxosCluster(Cluster[CasPaxos]):
    """The invariant is `linearizable`."""


MODELS = [
    Model(
        name="small",
        protocol=CasPaxosCluster,
        sizes={Id: 3, Value: 2},
        constants={"max_calls": 2},
        expect=Holds(),
    )
]
