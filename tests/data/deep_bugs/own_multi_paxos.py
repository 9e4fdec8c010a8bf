"""Multi-Paxos: one phase 1 for all slots.

Bug: accepting does not raise the promise, so an older proposal overwrites a vote. Source: the
known misreading of "Paxos Made Simple"; M. Brooker, "The Bug in Paxos Made Simple" (2021).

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
class Campaign: ...


@record
class Put:
    value: Value


@record
class Entry:
    slot: int
    value: Value


@record
class Prepare:
    ballot: Ballot


@record
class Accept:
    ballot: Ballot
    entry: Entry


@record
class Promise:
    ballot: Ballot
    votes: frozenset[Accept]


@record
class Accepted:
    ballot: Ballot
    entry: Entry


Message = Prepare | Accept | Promise | Accepted


class MultiPaxos(Node[Id, Message, Entry]):
    round: Durable[int] = 0
    promised: Durable[Ballot | None] = None
    votes: Durable[dict[int, Accept]] = {}
    phase: int = 0
    slot: int = 0
    seen: frozenset[Accept] = frozenset()
    joined: frozenset[Id] = frozenset()
    acks: frozenset[tuple[Id, int]] = frozenset()

    def on_request(self, request: Campaign | Put) -> None:
        if isinstance(request, Campaign):
            self.round += 1
            self.phase = 1
            self.slot = 0
            self.seen = frozenset()
            self.joined = frozenset()
            self.acks = frozenset()
            self.broadcast(Prepare(Ballot(self.round, self.me)))
        elif self.phase == 2:
            entry = Entry(self.slot, request.value)
            old = {v for v in self.seen if v.entry.slot == self.slot}
            if len(old) > 0:
                entry = max(old, key=lambda v: v.ballot).entry
            self.slot += 1
            self.broadcast(Accept(Ballot(self.round, self.me), entry))

    def on_message(self, sender: Id, m: Message) -> None:
        if isinstance(m, Prepare):
            if self.promised is None or m.ballot > self.promised:
                self.promised = m.ballot
                self.send(sender, Promise(m.ballot, frozenset(self.votes.values())))
        elif isinstance(m, Accept):
            if self.promised is None or m.ballot >= self.promised:
                self.votes[m.entry.slot] = m  # BUG: the promise stays
                self.send(sender, Accepted(m.ballot, m.entry))
        elif m.ballot.round != self.round:
            return
        elif isinstance(m, Promise) and self.phase == 1:
            self.joined |= {sender}
            self.seen |= m.votes
            if 2 * len(self.joined) > len(Id):
                self.phase = 2
        elif isinstance(m, Accepted) and self.phase == 2:
            self.acks |= {(sender, m.entry.slot)}
            voters = {n for n, s in self.acks if s == m.entry.slot}
            if 2 * len(voters) > len(Id):
                self.output(m.entry)


class MultiPaxosCluster(Cluster[MultiPaxos]):
    @invariant
    def agreement(self) -> bool:
        return all(a == b for _, a in self.outputs for _, b in self.outputs if a.slot == b.slot)

    @constraint
    def small(self) -> bool:
        return (
            sum(self.nodes[n].round for n in Id) <= 2
            and all(self.nodes[n].slot <= 2 for n in Id)
        )


MODELS = [
    Model(
        name="small",
        protocol=MultiPaxosCluster,
        sizes={Id: 3, Value: 2},
        expect=Holds(),
    )
]
