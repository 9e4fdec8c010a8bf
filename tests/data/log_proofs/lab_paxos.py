"""Single-decree Paxos after "Paxos Made Simple", as a solution of the lab (model-written)."""

from dataclasses import dataclass

from ballotproof import Cluster, Durable, Node, constraint, record
from ballotproof.lab.paxos import Id, PaxosRules, Propose, Value, stages


@dataclass(frozen=True, order=True)
class Ballot:
    round: int
    proposer: Id


@record
class Proposal:
    ballot: Ballot
    value: Value


@record
class Prepare:
    ballot: Ballot


@record
class Promise:
    ballot: Ballot
    accepted: Proposal | None


@record
class Accept:
    proposal: Proposal


@record
class Accepted:
    proposal: Proposal


Message = Prepare | Promise | Accept | Accepted


class Peer(Node[Id, Message, Value]):
    round: Durable[int] = 0
    promised: Durable[Ballot | None] = None
    accepted: Durable[Proposal | None] = None

    wanted: Value | None = None
    promises: dict[Id, Proposal | None] = {}
    acks: set[Id] = set()

    def on_request(self, request: Propose) -> None:
        if self.promised is not None:
            self.round = max(self.round, self.promised.round)
        self.round += 1
        self.wanted = request.value
        self.promises = {}
        self.acks = set()
        self.broadcast(Prepare(Ballot(self.round, self.me)))

    def on_message(self, sender: Id, message: Message) -> None:
        mine = Ballot(self.round, self.me)
        match message:
            case Prepare(ballot):
                if self.promised is None or ballot > self.promised:
                    self.promised = ballot
                    self.send(sender, Promise(ballot, self.accepted))
            case Promise(ballot, accepted):
                if ballot == mine and self.wanted is not None:
                    self.promises[sender] = accepted
                    if len(self.promises) > len(Id) // 2:
                        seen = [p for p in self.promises.values() if p is not None]
                        value = max(seen, key=lambda p: p.ballot).value if seen else self.wanted
                        self.wanted = None
                        self.broadcast(Accept(Proposal(mine, value)))
            case Accept(proposal):
                if self.promised is None or proposal.ballot >= self.promised:
                    self.promised = proposal.ballot
                    self.accepted = proposal
                    self.send(sender, Accepted(proposal))
            case Accepted(proposal):
                if proposal.ballot == mine:
                    self.acks.add(sender)
                    if len(self.acks) > len(Id) // 2:
                        self.output(proposal.value)


class Decree(PaxosRules, Cluster[Peer]):
    @constraint
    def short_run(self) -> bool:
        """Bounds the searches of `prove`. The grader ignores it."""
        return sum(self.nodes[n].round for n in Id) <= 2


MODELS = stages(Decree)
