"""CASPaxos: a register that is changed again and again, without a log.

**Problem** :mod:`.single_decree` chooses once. A state machine made of it needs a log, a leader and
compaction, even if its state is one small value.

**Idea** CASPaxos changes one rule of Paxos. A proposer learns the value of the highest vote in
phase 1, as in Paxos. But in phase 2 it proposes *f* of that value, where *f* is the change that its
client asks for. Acceptors are those of Paxos. Each proposal thus descends from an earlier one, and
since quorums intersect, it descends from every earlier one that is chosen: no acknowledged change
is lost.

**Source** D. Rystsov, "CASPaxos: Replicated State Machines without logs" (arXiv 1802.07000, 2018);
tschottdorf/caspaxos-tla.

**Modelled** A change may be any function, so a proposal may be for any value; the model records
which earlier proposal it was computed from. Each ballot has at most one proposer. Messages are a
set that only grows.

**Left out** Changes of membership, and the optimisation by which a proposer skips phase 1 for its
next change. Deleting a register is in :mod:`..broken.caspaxos_unfenced_delete`.
"""

from __future__ import annotations

from ..consensus import Value
from ..lang import Holds, Map, Model, Protocol, Set, action, fill, invariant, reachable, require
from ..voting import Acceptor, Ballot, Quorum, Vote
from .single_decree import Accept, Accepted, Message, Prepare, Promise


class CasPaxos(Protocol):
    """Paxos in which every ballot changes the value."""

    promised: Map[Acceptor, Ballot | None]  # the highest ballot the acceptor has joined
    vote: Map[Acceptor, Vote | None]  # its latest vote, if any
    sent: Set[Message]  # every message ever sent

    # History, which no guard reads
    read: Map[Ballot, Ballot | None]  # to whose value the change of a ballot was applied
    descends: Map[tuple[Ballot, Ballot], bool]  # the same over any number of changes

    def init(self) -> None:
        self.promised = fill(Acceptor, None)
        self.vote = fill(Acceptor, None)
        self.sent = Set()
        self.read = fill(Ballot, None)
        self.descends = fill((Ballot, Ballot), False)

    # ----------------------------------------------------------------------------- actions
    @action
    def prepare(self, b: Ballot) -> None:
        """Phase 1a. A client has asked for a change."""
        self.sent.add(Prepare(b))

    @action
    def promise(self, a: Acceptor, m: Prepare) -> None:
        """Phase 1b. Join a higher ballot, and tell its proposer the latest vote."""
        require(m in self.sent)
        joined = self.promised[a]
        require(joined is None or m.ballot > joined)
        self.promised[a] = m.ballot
        self.sent.add(Promise(a, m.ballot, self.vote[a]))

    @action
    def propose(self, b: Ballot, q: Quorum, last: Ballot | None, v: Value) -> None:
        """Phase 2a. The highest vote that a quorum reports is of the ballot `last`; None is the
        empty register. Apply the change to its value, and propose the result v."""
        require(not any(m.ballot == b for m in self.sent.of(Accept)))
        require(
            all(any(m.acceptor == a and m.ballot == b for m in self.sent.of(Promise)) for a in q)
        )
        votes = frozenset(
            m.vote
            for m in self.sent.of(Promise)
            if m.ballot == b and m.acceptor in q and m.vote is not None
        )
        require(last is None or any(w.ballot == last for w in votes))
        require(all(last is not None and w.ballot <= last for w in votes))
        self.sent.add(Accept(b, v))
        self.read[b] = last
        if last is not None:
            ancestors = frozenset(c for c in Ballot if c == last or self.descends[last, c])
            for c in Ballot:
                self.descends[b, c] = c in ancestors

    @action
    def accept(self, a: Acceptor, m: Accept) -> None:
        """Phase 2b. Vote, unless a higher ballot was joined meanwhile."""
        require(m in self.sent)
        joined = self.promised[a]
        require(joined is None or m.ballot >= joined)
        self.promised[a] = m.ballot
        self.vote[a] = Vote(m.ballot, m.value)
        self.sent.add(Accepted(a, m.ballot, m.value))

    # -------------------------------------------------------------------------- properties
    def has_voted(self, a: Acceptor, b: Ballot) -> bool:
        return any(m.acceptor == a and m.ballot == b for m in self.sent.of(Accepted))

    def acknowledged(self, b: Ballot) -> bool:
        """A quorum has voted in ballot b: its client may be told that the change is made."""
        return any(all(self.has_voted(a, b) for a in q) for q in Quorum)

    @invariant
    def one_value_per_ballot(self) -> bool:
        """Proposals in one ballot are for one value (P5)."""
        return all(
            m.value == n.value
            for m in self.sent.of(Accept)
            for n in self.sent.of(Accept)
            if m.ballot == n.ballot
        )

    @invariant
    def no_change_lost(self) -> bool:
        """Every proposal descends from all acknowledged changes of lower ballots, so these form one
        chain (C1, C3)."""
        return all(
            self.descends[m.ballot, b]
            for m in self.sent.of(Accept)
            for b in Ballot
            if b < m.ballot and self.acknowledged(b)
        )

    @reachable
    def changed_twice(self) -> bool:
        """Two changes can be acknowledged."""
        return any(
            self.acknowledged(b) and self.acknowledged(c) for b in Ballot for c in Ballot if b < c
        )


MODELS = [
    Model(
        name="3 acceptors, 2 ballots",
        protocol=CasPaxos,
        sizes={Acceptor: 3, Ballot: 2, Value: 1},
        expect=Holds(states=1_777, depth=17),
    ),
    Model(
        name="3 acceptors, 3 ballots, 2 values",
        protocol=CasPaxos,
        sizes={Acceptor: 3, Ballot: 3, Value: 2},
        slow=True,
        expect=Holds(states=454_681, depth=25),
    ),
]

# What a variant may break and still be safe. The other safety properties are the guarantees.
AUXILIARY = ["one_value_per_ballot"]

COMPANIONS = {CasPaxos: {"proof": "ballotproof.proofs.paxos.cas"}}
