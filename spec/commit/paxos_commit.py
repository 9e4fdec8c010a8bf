"""Paxos Commit: each resource manager's yes or no is chosen by Paxos, so no single failure blocks.

**Problem** In :mod:`.two_phase` the transaction manager alone knows who has said yes. If it stops,
the prepared managers wait for ever.

**Idea** The answer of each resource manager is the value of an *instance* of Paxos of its own. The
first ballot belongs to the manager, and needs no phase 1. A leader that has waited long enough
starts a higher ballot, and proposes *abort* unless it finds a vote. The transaction commits if and
only if every instance chooses yes. Anybody can see that from the votes, so anybody can lead. With
one acceptor this is two-phase commit.

**Source** J. Gray, L. Lamport, "Consensus on Transaction Commit" (ACM TODS 31(1), 2006), section 4;
the module PaxosCommit of the TLA+ examples, whose transition system this is.

**Modelled** Messages as a set that only grows. Each ballot of an instance has at most one leader.

**Left out** Who leads and when; the message that asks managers to prepare.
"""

from __future__ import annotations

from ..lang import (
    Holds,
    Map,
    Model,
    Protocol,
    Set,
    action,
    fill,
    invariant,
    reachable,
    record,
    refines,
    require,
)
from ..voting import Acceptor, Ballot, Quorum
from .transaction_commit import ResourceManager, Status, TransactionCommit
from .two_phase import Decision, Outcome


@record
class Vote:
    """A vote in one instance: that its manager is for this outcome."""

    ballot: Ballot
    answer: Outcome


# -------------------------------------------------------------------------------- messages


@record
class Prepare:
    """Phase 1a, in the instance of a manager."""

    manager: ResourceManager
    ballot: Ballot


@record
class Promise:
    """Phase 1b: an acceptor has joined the ballot, and says what it voted for last."""

    manager: ResourceManager
    acceptor: Acceptor
    ballot: Ballot
    vote: Vote | None


@record
class Accept:
    """Phase 2a: from the manager itself in the first ballot, from a leader in the others."""

    manager: ResourceManager
    ballot: Ballot
    answer: Outcome


@record
class Accepted:
    """Phase 2b: an acceptor has voted."""

    manager: ResourceManager
    acceptor: Acceptor
    ballot: Ballot
    answer: Outcome


class PaxosCommit(Protocol):
    """One instance of Paxos for each resource manager."""

    status: Map[ResourceManager, Status]
    promised: Map[tuple[ResourceManager, Acceptor], Ballot]  # the highest ballot joined
    vote: Map[tuple[ResourceManager, Acceptor], Vote | None]  # the latest vote, if any
    sent: Set[Prepare | Promise | Accept | Accepted | Decision]  # every message ever sent

    def init(self) -> None:
        self.status = fill(ResourceManager, Status.WORKING)
        self.promised = fill((ResourceManager, Acceptor), Ballot.first())
        self.vote = fill((ResourceManager, Acceptor), None)
        self.sent = Set()

    # ----------------------------------------------------------------------------- actions
    @action
    def answer(self, r: ResourceManager, o: Outcome) -> None:
        """A manager prepares, or aborts, and proposes that in the first ballot of its instance."""
        require(self.status[r] == Status.WORKING)
        self.status[r] = Status.PREPARED if o == Outcome.COMMIT else Status.ABORTED
        self.sent.add(Accept(r, Ballot.first(), o))

    @action
    def prepare(self, r: ResourceManager, b: Ballot) -> None:
        """Phase 1a. A leader that does not know the answer of r starts a ballot."""
        require(b > Ballot.first())
        self.sent.add(Prepare(r, b))

    @action
    def promise(self, a: Acceptor, m: Prepare) -> None:
        """Phase 1b. Join a higher ballot, and tell its leader the latest vote."""
        require(m in self.sent)
        require(m.ballot > self.promised[m.manager, a])
        self.promised[m.manager, a] = m.ballot
        self.sent.add(Promise(m.manager, a, m.ballot, self.vote[m.manager, a]))

    @action
    def propose(self, r: ResourceManager, b: Ballot, q: Quorum, o: Outcome) -> None:
        """Phase 2a. Propose the answer of the highest vote that a quorum reports. If there is none,
        propose to abort: only the manager itself may say yes."""
        require(not any(m.manager == r and m.ballot == b for m in self.sent.of(Accept)))
        require(
            all(
                any(
                    m.manager == r and m.acceptor == a and m.ballot == b
                    for m in self.sent.of(Promise)
                )
                for a in q
            )
        )
        votes = frozenset(
            m.vote
            for m in self.sent.of(Promise)
            if m.manager == r and m.ballot == b and m.acceptor in q and m.vote is not None
        )
        require(
            (not votes and o == Outcome.ABORT)
            or any(w.answer == o and all(u.ballot <= w.ballot for u in votes) for w in votes)
        )
        self.sent.add(Accept(r, b, o))

    @action
    def accept(self, a: Acceptor, m: Accept) -> None:
        """Phase 2b. Vote, unless a higher ballot was joined meanwhile."""
        require(m in self.sent)
        require(m.ballot >= self.promised[m.manager, a])
        self.promised[m.manager, a] = m.ballot
        self.vote[m.manager, a] = Vote(m.ballot, m.answer)
        self.sent.add(Accepted(m.manager, a, m.ballot, m.answer))

    def chosen(self, r: ResourceManager, o: Outcome) -> bool:
        """In the instance of r, a quorum has voted for o in one ballot."""
        return any(
            all(Accepted(r, a, b, o) in self.sent for a in q) for b in Ballot for q in Quorum
        )

    @action
    def decide_commit(self) -> None:
        """Decide to commit, once every instance has chosen yes."""
        require(all(self.chosen(r, Outcome.COMMIT) for r in ResourceManager))
        self.sent.add(Decision(Outcome.COMMIT))

    @action
    def decide_abort(self) -> None:
        """Decide to abort, once some instance has chosen no. A leader may not abort on a time-out,
        because another leader may decide to commit."""
        require(any(self.chosen(r, Outcome.ABORT) for r in ResourceManager))
        self.sent.add(Decision(Outcome.ABORT))

    @action
    def obey(self, r: ResourceManager, m: Decision) -> None:
        """Do what was decided."""
        require(m in self.sent)
        self.status[r] = Status.COMMITTED if m.outcome == Outcome.COMMIT else Status.ABORTED

    # -------------------------------------------------------------------------- properties
    @invariant
    def one_decision(self) -> bool:
        """All leaders announce the same."""
        return Decision(Outcome.COMMIT) not in self.sent or Decision(Outcome.ABORT) not in self.sent

    @invariant
    def commit_validity(self) -> bool:
        """If commit was decided, every manager has said yes (AC2)."""
        return Decision(Outcome.COMMIT) not in self.sent or all(
            Accept(r, Ballot.first(), Outcome.COMMIT) in self.sent for r in ResourceManager
        )

    @invariant
    def agreement(self) -> bool:
        """No manager has committed while another has aborted (AC1)."""
        return not any(
            self.status[r] == Status.COMMITTED and self.status[s] == Status.ABORTED
            for r in ResourceManager
            for s in ResourceManager
        )

    @reachable
    def all_committed(self) -> bool:
        """The transaction can take effect everywhere."""
        return all(self.status[r] == Status.COMMITTED for r in ResourceManager)

    # -------------------------------------------------------------------------- refinement
    @refines(TransactionCommit)
    def transaction_commit(self) -> TransactionCommit:
        """The mapping keeps the resource managers' states, and hides leaders and acceptors."""
        return TransactionCommit(status=self.status)


MODELS = [
    Model(
        name="2 resource managers, 1 acceptor, 2 ballots",
        protocol=PaxosCommit,
        sizes={ResourceManager: 2, Acceptor: 1, Ballot: 2},
        expect=Holds(states=1_425, depth=16),
    ),
    # The counts are those of TLC 2 on the TLA+ module.
    Model(
        name="2 resource managers, 3 acceptors, 2 ballots",
        protocol=PaxosCommit,
        sizes={ResourceManager: 2, Acceptor: 3, Ballot: 2},
        slow=True,
        expect=Holds(states=1_321_761, depth=28),
    ),
]

COMPANIONS = {PaxosCommit: {"proof": "ballotproof.proofs.commit.paxos_commit"}}
