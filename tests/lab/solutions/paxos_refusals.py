"""Single-decree Paxos, after L. Lamport, "Paxos Made Simple" (2001), section 2, with refusals."""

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
class Proposal:
    ballot: Ballot
    value: Value


@record
class Promise:
    ballot: Ballot
    last: Proposal | None


@record
class Accept:
    proposal: Proposal


@record
class Accepted:
    ballot: Ballot


@record
class Nack:
    promised: Ballot


@record
class Decided:
    value: Value


Message = Prepare | Promise | Accept | Accepted | Nack | Decided


class Peer(Node[Id, Message, Value]):
    """The proposer retries with backoff, learns from refusals, and announces the decision."""

    round: Durable[int] = 0
    promised: Durable[Ballot | None] = None
    last: Durable[Proposal | None] = None
    decided: Durable[Value | None] = None
    phase: str = "idle"
    value: Value | None = None
    best: Ballot | None = None
    heard: frozenset[Id] = frozenset()
    highest: int = 0
    backoff: int = 50

    def on_request(self, request: Propose) -> None:
        if self.decided is not None:
            self.output(self.decided)
        elif self.phase == "idle":
            self.value = request.value
            self.begin()

    def on_timeout(self, timer: str) -> None:
        self.backoff = min(2 * self.backoff, 800)
        self.begin()

    def begin(self) -> None:
        self.round = max(self.round, self.highest) + 1
        self.phase, self.best, self.heard = "prepare", None, frozenset()
        self.broadcast(Prepare(Ballot(self.round, self.me)))
        self.set_timer("retry", self.backoff)

    def admit(self, sender: Id, ballot: Ballot) -> bool:
        if self.promised is not None and ballot < self.promised:
            self.send(sender, Nack(self.promised))
            return False
        self.promised = ballot
        return True

    def decide(self, value: Value) -> None:
        self.decided = value
        self.cancel_timer("retry")
        self.output(value)

    def on_message(self, sender: Id, message: Message) -> None:
        if self.decided is not None:
            if isinstance(message, (Prepare, Accept)):
                self.send(sender, Decided(self.decided))
            return
        mine = Ballot(self.round, self.me)
        match message:
            case Prepare(ballot):
                if self.admit(sender, ballot):
                    self.send(sender, Promise(ballot, self.last))
            case Accept(proposal):
                if self.admit(sender, proposal.ballot):
                    self.last = proposal
                    self.send(sender, Accepted(proposal.ballot))
            case Promise(ballot, last) if ballot == mine and self.phase == "prepare":
                self.heard |= {sender}
                if last is not None and (self.best is None or last.ballot > self.best):
                    self.best, self.value = last.ballot, last.value
                if 2 * len(self.heard) > len(Id):
                    self.phase, self.heard = "accept", frozenset()
                    self.broadcast(Accept(Proposal(mine, self.value)))
            case Accepted(ballot) if ballot == mine and self.phase == "accept":
                self.heard |= {sender}
                if 2 * len(self.heard) > len(Id):
                    self.decide(self.value)
                    self.broadcast(Decided(self.value))
            case Nack(promised):
                self.highest = max(self.highest, promised.round)
            case Decided(value):
                self.decide(value)


class Decree(PaxosRules, Cluster[Peer]):
    @constraint
    def short_run(self) -> bool:
        """Bounds the searches of `prove`. The grader ignores it."""
        return sum(self.nodes[n].round for n in Id) <= 2


MODELS = stages(Decree)
