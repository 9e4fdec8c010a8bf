"""An election that counts the messages for one candidate and term, in locals."""

from __future__ import annotations

from ballotproof import (
    Map,
    Protocol,
    Set,
    Sort,
    TotalOrder,
    action,
    fill,
    invariant,
    record,
    require,
)


class Node(Sort):
    pass


class Term(TotalOrder):
    pass


@record
class Vote:
    voter: Node
    candidate: Node
    term: Term


class CountedMessages(Protocol):
    sent: Set[Vote]
    last: Map[Node, Term]
    leaders: Set[tuple[Node, Term]]

    def init(self) -> None:
        self.sent = Set()
        self.last = fill(Node, Term.first())
        self.leaders = Set()

    @action
    def vote(self, n: Node, c: Node, t: Term) -> None:
        require(t > self.last[n])
        self.last[n] = t
        self.sent.add(Vote(n, c, t))

    @action
    def win(self, c: Node, t: Term) -> None:
        votes = sum(1 for m in self.sent if m.candidate == c and m.term == t)
        nodes = len(Node)
        require(votes > nodes // 2)
        self.leaders.add((c, t))

    @invariant
    def one_leader(self) -> bool:
        return all(a == b for a, t in self.leaders for b, u in self.leaders if t == u)
