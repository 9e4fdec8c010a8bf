"""Raft without messages, in which followers pull entries. A log entry is its term."""

from dataclasses import dataclass, field

from ballotproof import (
    Const,
    Map,
    Model,
    Protocol,
    QuorumOf,
    Set,
    Sort,
    TotalOrder,
    action,
    fill,
    invariant,
    require,
)

MAX_LOG = 3


class Node(Sort):
    """A replica."""


class Quorum(QuorumOf[Node]):
    """A majority."""


class Term(TotalOrder):
    """An election number."""


class Tuned(Protocol):
    term: Map[Node, Term]
    primary: Map[Node, bool]
    log: Map[Node, tuple[Term, ...]]
    committed: Set[tuple[int, Term]]

    def init(self) -> None:
        self.term = fill(Node, Term.first())
        self.primary = fill(Node, False)
        self.log = fill(Node, ())
        self.committed = Set()

    def last_term(self, n: Node) -> Term:
        return self.log[n][-1] if self.log[n] else Term.first()

    def has(self, n: Node, i: int, t: Term) -> bool:
        return 0 <= i < len(self.log[n]) and self.log[n][i] == t

    def follows(self, n: Node, source: Node) -> bool:
        return not self.log[n] or self.has(source, len(self.log[n]) - 1, self.last_term(n))

    def up_to_date(self, c: Node, n: Node) -> bool:
        return (self.last_term(c), len(self.log[c])) >= (self.last_term(n), len(self.log[n]))

    @action
    def elect(self, c: Node, t: Term, q: Quorum) -> None:
        require(c in q and all(self.term[n] < t and self.up_to_date(c, n) for n in q))
        for n in q:
            self.term[n] = t
            self.primary[n] = n == c

    @action
    def learn_term(self, n: Node, source: Node) -> None:
        require(self.term[n] < self.term[source])
        self.term[n] = self.term[source]
        self.primary[n] = False

    @action
    def write(self, n: Node) -> None:
        require(self.primary[n] and len(self.log[n]) < MAX_LOG)
        self.log[n] += (self.term[n],)

    @action
    def pull(self, n: Node, source: Node) -> None:
        require(not self.primary[n] and len(self.log[n]) < len(self.log[source]))
        require(self.follows(n, source))
        self.log[n] += (self.log[source][len(self.log[n])],)

    @action
    def roll_back(self, n: Node, source: Node) -> None:
        require(not self.primary[n] and self.last_term(n) < self.last_term(source))
        require(not self.follows(n, source))
        self.log[n] = self.log[n][:-1]

    @action
    def commit(self, p: Node, q: Quorum) -> None:
        i = len(self.log[p]) - 1
        t = self.term[p]
        require(self.primary[p] and self.has(p, i, t))
        require(all(self.has(n, i, t) and self.term[n] == t for n in q))
        self.committed.add((i, t))

    @invariant
    def state_machine_safety(self) -> bool:
        return all(t == u for i, t in self.committed for j, u in self.committed if i == j)


@dataclass
class Replica:
    term: int = 0
    role: str = "follower"
    log: list[int] = field(default_factory=list)

    def last_term(self) -> int:
        return self.log[-1] if self.log else 0


class Natural(Protocol):
    terms = Const[int]()
    replicas: dict[Node, Replica]
    committed: set[tuple[int, int]]

    def init(self) -> None:
        self.replicas = {n: Replica() for n in Node}
        self.committed = set()

    @action
    def elect(self, c: Node, term: int, voters: Quorum) -> None:
        require(term in range(self.terms))
        require(c in voters)
        mine = (self.replicas[c].last_term(), len(self.replicas[c].log))
        for n in voters:
            voter = self.replicas[n]
            require(voter.term < term and mine >= (voter.last_term(), len(voter.log)))
            voter.term = term
            voter.role = "leader" if n == c else "follower"

    @action
    def learn_term(self, n: Node, source: Node) -> None:
        me = self.replicas[n]
        require(me.term < self.replicas[source].term)
        me.term = self.replicas[source].term
        me.role = "follower"

    @action
    def write(self, n: Node) -> None:
        me = self.replicas[n]
        require(me.role == "leader" and len(me.log) < MAX_LOG)
        me.log.append(me.term)

    @action
    def pull(self, n: Node, source: Node) -> None:
        me = self.replicas[n]
        other = self.replicas[source]
        require(me.role == "follower")
        if other.log[: len(me.log)] == me.log:
            require(len(me.log) < len(other.log))
            me.log.append(other.log[len(me.log)])
        else:
            require(me.last_term() < other.last_term())
            me.log.pop()

    @action
    def commit(self, n: Node) -> None:
        me = self.replicas[n]
        require(me.role == "leader" and me.last_term() == me.term)
        copies = sum(1 for r in self.replicas.values() if r.term == me.term and r.log == me.log)
        require(2 * copies > len(Node))
        self.committed.add((len(me.log) - 1, me.term))

    @invariant
    def state_machine_safety(self) -> bool:
        return len({index for index, _ in self.committed}) == len(self.committed)


def make_models(size: int) -> list[Model]:
    return [
        Model(name="natural", protocol=Natural, sizes={Node: 3}, constants={"terms": size}),
        Model(name="tuned", protocol=Tuned, sizes={Node: 3, Term: size}),
    ]


MODELS = make_models(7)
