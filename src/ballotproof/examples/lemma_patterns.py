"""The lemmas that most proofs need, in three small protocols: Paxos, a lease and an election."""

from __future__ import annotations

from ballotproof import (
    Map,
    Model,
    Proof,
    Protocol,
    QuorumOf,
    Set,
    Sort,
    TotalOrder,
    action,
    constraint,
    fill,
    invariant,
    record,
    require,
)


class Server(Sort):
    """An acceptor, a holder of the lease, or a voter."""


class Quorum(QuorumOf[Server]):
    """Any two have a server in common."""


class Ballot(TotalOrder):
    """A ballot, or the term of an election."""


class Value(Sort):
    """What is proposed."""


@record
class Proposal:
    ballot: Ballot
    value: Value


class Paxos(Protocol):
    """Paxos whose proposer reads the votes of a quorum in one step."""

    joined: Map[Server, Ballot]
    proposals: Set[Proposal]
    votes: Set[tuple[Server, Proposal]]
    learned: Set[Value]

    def init(self) -> None:
        self.joined = fill(Server, Ballot.first())
        self.proposals = Set()
        self.votes = Set()
        self.learned = Set()

    @action
    def join(self, s: Server, b: Ballot) -> None:
        require(b > self.joined[s])
        self.joined[s] = b

    @action
    def propose(self, b: Ballot, v: Value, q: Quorum) -> None:
        require(all(p.ballot != b for p in self.proposals))
        require(all(self.joined[s] >= b for s in q))
        earlier = frozenset(p for s, p in self.votes if s in q and p.ballot < b)
        require(
            not earlier
            or any(p.value == v and all(r.ballot <= p.ballot for r in earlier) for p in earlier)
        )
        self.proposals.add(Proposal(b, v))

    @action
    def vote(self, s: Server, p: Proposal) -> None:
        require(p in self.proposals and p.ballot >= self.joined[s])
        self.joined[s] = p.ballot
        self.votes.add((s, p))

    @action
    def learn(self, p: Proposal, q: Quorum) -> None:
        require(p in self.proposals and all((s, p) in self.votes for s in q))
        self.learned.add(p.value)

    @invariant
    def agreement(self) -> bool:
        return all(v == w for v in self.learned for w in self.learned)


class PaxosProof(Paxos):
    @invariant
    def votes_were_proposed(self) -> bool:
        return all(p in self.proposals for _, p in self.votes)

    @invariant
    def one_value_per_ballot(self) -> bool:
        return all(p == r for p in self.proposals for r in self.proposals if p.ballot == r.ballot)

    @invariant
    def learned_has_quorum(self) -> bool:
        return all(
            any(
                p.value == v and all((s, p) in self.votes for s in q)
                for p in self.proposals
                for q in Quorum
            )
            for v in self.learned
        )

    @invariant
    def choosable_is_repeated(self) -> bool:
        return all(
            p.value == v
            for p in self.proposals
            for b in Ballot
            for v in Value
            for q in Quorum
            if b < p.ballot
            and all((s, Proposal(b, v)) in self.votes or self.joined[s] <= b for s in q)
        )


@record
class Grant:
    holder: Server
    until: int


class Lease(Protocol):
    """A lease that is granted again only once it has expired."""

    now: int
    busy_until: int
    grants: Set[Grant]

    def init(self) -> None:
        self.now = 0
        self.busy_until = 0
        self.grants = Set()

    @action
    def tick(self) -> None:
        self.now += 1

    @action
    def grant(self, s: Server) -> None:
        require(self.now >= self.busy_until)
        self.busy_until = self.now + 2
        self.grants.add(Grant(s, self.busy_until))

    @constraint
    def short(self) -> bool:
        return self.now <= 4

    @invariant
    def one_holder(self) -> bool:
        valid = frozenset(g for g in self.grants if g.until > self.now)
        return all(g.holder == h.holder for g in valid for h in valid)


class LeaseProof(Lease):
    @invariant
    def grantor_waits_longest(self) -> bool:
        return all(g.until <= self.busy_until for g in self.grants)


class Election(Protocol):
    """Voters that forget their vote when they move to a later term."""

    term: Map[Server, Ballot]
    voted: Map[Server, bool]
    supporters: Map[Server, frozenset[Server]]

    def init(self) -> None:
        self.term = fill(Server, Ballot.first())
        self.voted = fill(Server, False)
        self.supporters = fill(Server, frozenset())

    @action
    def advance(self, s: Server, t: Ballot) -> None:
        require(t > self.term[s])
        self.term[s] = t
        self.voted[s] = False
        self.supporters[s] = frozenset()

    @action
    def vote(self, s: Server, candidate: Server) -> None:
        require(self.term[s] == self.term[candidate] and not self.voted[s])
        self.voted[s] = True
        self.supporters[candidate] |= {s}

    def wins(self, c: Server) -> bool:
        return any(all(s in self.supporters[c] for s in q) for q in Quorum)

    @invariant
    def one_winner(self) -> bool:
        winners = frozenset(c for c in Server if self.wins(c))
        return all(c == d for c in winners for d in winners if self.term[c] == self.term[d])


class ElectionProof(Election):
    vote_in: Map[tuple[Server, Ballot], Server | None]

    def init(self) -> None:
        super().init()
        self.vote_in = fill((Server, Ballot), None)

    @action
    def vote(self, s: Server, candidate: Server) -> None:
        super().vote(s, candidate)
        self.vote_in[s, self.term[s]] = candidate

    @invariant
    def supporters_voted(self) -> bool:
        return all(self.vote_in[s, self.term[c]] == c for c in Server for s in self.supporters[c])

    @invariant
    def votes_are_past(self) -> bool:
        return all(
            t < self.term[s] or (t == self.term[s] and self.voted[s])
            for s in Server
            for t in Ballot
            if self.vote_in[s, t] is not None
        )


PROOFS = [
    Proof(
        name="paxos",
        protocol=PaxosProof,
        of=Paxos,
        instances=[
            Model(name="small", protocol=PaxosProof, sizes={Server: 2, Ballot: 2, Value: 2})
        ],
    ),
    Proof(
        name="lease",
        protocol=LeaseProof,
        of=Lease,
        instances=[Model(name="small", protocol=LeaseProof, sizes={Server: 2})],
    ),
    Proof(
        name="election",
        protocol=ElectionProof,
        of=Election,
        instances=[Model(name="small", protocol=ElectionProof, sizes={Server: 3, Ballot: 2})],
    ),
]
