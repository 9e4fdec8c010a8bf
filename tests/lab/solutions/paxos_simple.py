"""Paxos as in "Paxos Made Simple": no refusals and no timers, so the client retries."""

from dataclasses import dataclass

from ballotproof import Cluster, Durable, Node, constraint, record
from ballotproof.lab.paxos import Id, PaxosRules, Propose, Value, stages


@dataclass(frozen=True, order=True)
class Ballot:
    round: int
    proposer: Id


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


Message = Prepare | Promise | Accept | Accepted


class Peer(Node[Id, Message, Value]):
    round: Durable[int] = 0
    promised: Durable[Ballot | None] = None
    vote: Durable[Accept | None] = None
    value: Value | None = None
    best: Ballot | None = None
    phase: int = 0
    heard: frozenset[Id] = frozenset()

    def on_request(self, request: Propose) -> None:
        self.round += 1
        self.value = request.value
        self.best = None
        self.phase = 1
        self.heard = frozenset()
        self.broadcast(Prepare(Ballot(self.round, self.me)))

    def on_message(self, sender: Id, m: Message) -> None:
        if isinstance(m, Prepare):
            if self.promised is None or m.ballot > self.promised:
                self.promised = m.ballot
                self.send(sender, Promise(m.ballot, self.vote))
        elif isinstance(m, Accept):
            if self.promised is None or m.ballot >= self.promised:
                self.vote = m
                self.promised = m.ballot
                self.send(sender, Accepted(m.ballot))
        elif isinstance(m, Promise):
            if self.phase == 1 and m.ballot.round == self.round:
                self.count_promise(sender, m)
        elif self.phase == 2 and m.ballot.round == self.round:
            self.heard |= {sender}
            if self.has_quorum() and self.value is not None:
                self.output(self.value)

    def has_quorum(self) -> bool:
        return 2 * len(self.heard) > len(Id)

    def count_promise(self, sender: Id, m: Promise) -> None:
        self.heard |= {sender}
        if m.vote is not None and (self.best is None or m.vote.ballot > self.best):
            self.best = m.vote.ballot
            self.value = m.vote.value
        if self.has_quorum() and self.value is not None:
            self.phase = 2
            self.heard = frozenset()
            self.broadcast(Accept(Ballot(self.round, self.me), self.value))


class Decree(PaxosRules, Cluster[Peer]):
    @constraint
    def short_run(self) -> bool:
        return sum(self.nodes[n].round for n in Id) <= 2


MODELS = stages(Decree)
