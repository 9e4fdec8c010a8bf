"""Why Vertical Paxos is safe: a leader need not look below a complete ballot.

**Theorem** At most one value is ever chosen (:mod:`ballotproof.spec.paxos.vertical`).

**Idea** A reliable *master* starts each ballot, and names its acceptors, the *members*. A ballot
chooses only if all its members vote, so it is *lost* once one member has left it without voting.
The master calls a ballot *complete* when it has chosen a value, or when all lower ballots are lost.
Either way, lower ballots have nothing more to tell a new leader.

**The argument**

1. A member's report on a ballot either names its proposal, or shows that it is lost
   (`reports_truthful`).
2. If a leader finds no vote down to a complete ballot, that ballot has not chosen. So all lower
   ones are lost (`complete_suffices`), and any value is safe.
3. Otherwise it adopts the highest vote. By induction, each lower ballot has the same value or is
   lost (`proposals_safe`).
4. A ballot that has chosen is not lost, so every later proposal has its value (`agreement`).
"""

from __future__ import annotations

from ...spec.consensus import Value
from ...spec.lang import Model, Proof, invariant
from ...spec.paxos.single_decree import Accept
from ...spec.paxos.vertical import NewBallot, Report, Vertical
from ...spec.voting import Acceptor, Ballot


class VerticalProof(Vertical):
    """Vertical Paxos, with what it means to be complete."""

    def is_lost(self, b: Ballot) -> bool:
        return any(
            (b, a) in self.members and self.promised[a] > b and self.vote[a, b] is None
            for a in Acceptor
        )

    def is_complete(self, b: Ballot) -> bool:
        return all(self.vote[a, b] is not None for a in Acceptor if (b, a) in self.members) or all(
            self.is_lost(c) for c in Ballot if c < b
        )

    @invariant
    def one_proposal(self) -> bool:
        """A ballot has one proposal, and votes are for it.

        Holds because a leader proposes once.
        """
        return all(
            m.value == n.value
            for m in self.sent.of(Accept)
            for n in self.sent.of(Accept)
            if m.ballot == n.ballot
        ) and all(
            Accept(b, v) in self.sent
            for a in Acceptor
            for b in Ballot
            for v in Value
            if self.vote[a, b] == v
        )

    @invariant
    def reports_truthful(self) -> bool:
        """A report of a vote names the proposal of that ballot. A report of no vote means that the
        ballot is lost.

        Holds because the sender has left that ballot, and by `one_proposal`.
        """
        return all(
            self.is_lost(m.earlier) if m.value is None else Accept(m.earlier, m.value) in self.sent
            for m in self.sent.of(Report)
        )

    @invariant
    def looks_back(self) -> bool:
        """The highest ballot that the master knows as complete is the first ballot, or one that it
        has started. When it starts a ballot, the complete ballot that it announces is the first
        ballot or a lower one.

        Holds because the master starts ballots in order.
        """
        return (
            self.complete == Ballot.first()
            or any(m.ballot == self.complete for m in self.sent.of(NewBallot))
        ) and all(
            m.complete < m.ballot or m.complete == Ballot.first() for m in self.sent.of(NewBallot)
        )

    @invariant
    def complete_suffices(self) -> bool:
        """A complete ballot has the votes of all its members, or all lower ballots are lost.

        Holds because a leader that finds no vote has found the previous complete ballot lost
        (`reports_truthful`, `looks_back`), so all ballots below that one are lost too.
        """
        return self.is_complete(self.complete) and all(
            self.is_complete(m.complete) for m in self.sent.of(NewBallot)
        )

    @invariant
    def proposals_safe(self) -> bool:
        """Each ballot below a proposal has proposed the same value, or is lost.

        Holds because the leader asks about each lower ballot, from the highest down, and a report
        without a vote shows that ballot to be lost. If it finds a vote, it adopts that value, and
        the induction hypothesis covers the rest. Otherwise it reaches a complete ballot that has
        not chosen, below which all ballots are lost. This uses `reports_truthful`,
        `complete_suffices` and `looks_back`.
        """
        return all(
            Accept(b, m.value) in self.sent or self.is_lost(b)
            for m in self.sent.of(Accept)
            for b in Ballot
            if b < m.ballot
        )


PROOFS = [
    Proof(
        name="any size",
        protocol=VerticalProof,
        of=Vertical,
        lemmas={"agreement": ("proposals_safe", "one_proposal")},
        instances=[
            Model(
                name="3 ballots",
                protocol=VerticalProof,
                sizes={Acceptor: 3, Ballot: 3, Value: 2},
                constants={"members": {(0, 1), (0, 2), (1, 2), (2, 3)}},
                slow=True,
            )
        ],
    ),
]
