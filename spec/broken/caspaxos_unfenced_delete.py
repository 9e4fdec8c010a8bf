"""Bug: a deleted register of CASPaxos is forgotten together with its ballot.

**Mistake** When all acceptors have voted for a tombstone, each erases everything that it has of the
register.

**Tempting** because the purpose of a deletion is to free space, and an empty register reads as a
deleted one. But messages of lower ballots may still be in transit.

**Source** Constructed for this project, by leaving out the fence against old ballots in the
deletion of D. Rystsov, "CASPaxos: Replicated State Machines without logs" (2018).

**What goes wrong** An old proposal arrives after the erasure, and gets a vote. The next proposer
reads the value that was deleted.
"""

from __future__ import annotations

from ..consensus import Value
from ..lang import Const, Model, Violated, action, invariant, require
from ..paxos.cas import CasPaxos
from ..paxos.single_decree import Accept
from ..voting import Acceptor, Ballot, Vote


class Deleting(CasPaxos):
    """CASPaxos whose acceptors erase a tombstone, and keep the ballot as a fence."""

    tombstone = Const[Value]()

    @action
    def erase(self, a: Acceptor, b: Ballot) -> None:
        """Everybody has voted for the tombstone, so no older value is left anywhere."""
        require(self.vote[a] == Vote(b, self.tombstone))
        require(all(self.has_voted(other, b) for other in Acceptor))
        self.vote[a] = None

    @invariant
    def no_change_lost(self) -> bool:
        """Nobody reads a value that an acknowledged change has replaced (C3)."""
        return not any(
            self.read[c] == old and Accept(old, self.tombstone) not in self.sent
            for b in Ballot
            if self.acknowledged(b)
            for old in Ballot
            if old < b
            for c in Ballot
            if c > b
        )


class UnfencedDelete(Deleting):
    """The ballot is erased too."""

    @action
    def erase(self, a: Acceptor, b: Ballot) -> None:
        super().erase(a, b)
        self.promised[a] = None


MODELS = [
    Model(
        name="2 acceptors, 3 ballots",
        protocol=UnfencedDelete,
        sizes={Acceptor: 2, Ballot: 3, Value: 2},
        constants={"tombstone": 2},
        properties=["no_change_lost"],
        slow=True,
        expect=Violated("no_change_lost", steps=17),
    ),
]
