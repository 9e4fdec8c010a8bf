"""Why Paxos is safe as node code: a proposal repeats any value that may still be chosen.

**Theorem** In :mod:`ballotproof.spec.nodes.paxos`, no two nodes learn different values
(`agreement`). This holds for any number of nodes, ballots, values and restarts.

**Idea** A ballot is *blocked* if the acceptors of some quorum have not accepted its proposal, and
have promised not to. If two proposals have different values, the lower ballot is blocked
(`proposals_safe`). A value is learned only after a quorum has accepted it, so its ballot is not.

The set of sent messages records the history, so the proof needs no ghost field.
"""

from __future__ import annotations

from ...spec.lang import Model, Proof, invariant
from ...spec.nodes.paxos import (
    Accept,
    Accepted,
    Ballot,
    Id,
    PaxosCluster,
    Promise,
    Quorum,
    Value,
)


class PaxosProof(PaxosCluster):
    """Paxos, with lemmas about its acceptors, its proposers and its messages."""

    def proposals(self) -> frozenset[Accept]:
        return frozenset(m for _, _, m in self.sent if isinstance(m, Accept))

    def acceptances(self) -> frozenset[tuple[Id, Ballot]]:
        return frozenset((a, m.ballot) for a, _, m in self.sent if isinstance(m, Accepted))

    def has_joined(self, a: Id, ballot: Ballot) -> bool:
        """The acceptor has promised this ballot or a higher one."""
        promised = self.nodes[a].promised
        return promised is not None and ballot <= promised

    def covers(self, report: Accept | None, ballot: Ballot) -> bool:
        """The reported proposal has this ballot or a higher one."""
        return report is not None and ballot <= report.ballot

    def is_genuine(self, report: Accept | None) -> bool:
        return report is None or report in self.proposals()

    def is_blocked(self, ballot: Ballot) -> bool:
        return any(
            all(
                self.has_joined(a, ballot)
                and self.nodes[a].promised != ballot
                and (a, ballot) not in self.acceptances()
                for a in q
            )
            for q in Quorum
        )

    # ------------------------------------------------------------------------------ acceptors
    @invariant
    def acceptances_remembered(self) -> bool:
        """An acceptor has joined each ballot in which it has accepted, and remembers a proposal
        that is at least as high.

        Holds because both fields are durable, and it accepts nothing below its promise
        (`accepted_proposed`).
        """
        return all(
            self.has_joined(a, b) and self.covers(self.nodes[a].accepted, b)
            for a, b in self.acceptances()
        )

    @invariant
    def accepted_proposed(self) -> bool:
        """What an acceptor has accepted was proposed, in a ballot that it has joined.

        Holds because it copies the proposal from a message, and its promise only rises.
        """
        return all(self.remembers_proposal(a, self.nodes[a].accepted) for a in Id)

    def remembers_proposal(self, a: Id, accepted: Accept | None) -> bool:
        return accepted is None or (
            accepted in self.proposals() and self.has_joined(a, accepted.ballot)
        )

    @invariant
    def promises_kept(self) -> bool:
        """The sender of a promise has joined its ballot, and reports a real proposal of a lower
        one.

        Holds because it reports what it has accepted (`accepted_proposed`).
        """
        return all(
            self.has_joined(a, m.ballot)
            and self.is_genuine(m.accepted)
            and not self.covers(m.accepted, m.ballot)
            for a, _, m in self.sent
            if isinstance(m, Promise)
        )

    @invariant
    def promises_complete(self) -> bool:
        """A promise reports a proposal at least as high as any that its sender accepts below it.

        Holds because the sender remembers earlier ones (`acceptances_remembered`), and accepts no
        later ones (`promises_kept`).
        """
        return all(
            self.covers(m.accepted, b)
            for a, _, m in self.sent
            if isinstance(m, Promise)
            for other, b in self.acceptances()
            if other == a and b < m.ballot
        )

    # ------------------------------------------------------------------------------ proposers
    @invariant
    def one_phase(self) -> bool:
        """A proposer is in at most one phase.

        Holds because each phase clears the value of the other.
        """
        return all(self.nodes[n].wanted is None or self.nodes[n].proposed is None for n in Id)

    @invariant
    def ballots_fresh(self) -> bool:
        """No proposal has a ballot for which its proposer is still in phase 1, or has yet to begin.

        Holds because the round is durable, and proposing ends phase 1.
        """
        return all(
            p.ballot.round < self.nodes[p.ballot.proposer].round
            or (
                p.ballot.round == self.nodes[p.ballot.proposer].round
                and self.nodes[p.ballot.proposer].wanted is None
            )
            for p in self.proposals()
        )

    @invariant
    def proposals_unique(self) -> bool:
        """A ballot has at most one value.

        Holds because its proposer proposes only once (`ballots_fresh`).
        """
        return all(
            p.value == r.value
            for p in self.proposals()
            for r in self.proposals()
            if p.ballot == r.ballot
        )

    @invariant
    def highest_proposed(self) -> bool:
        """The highest reported proposal is real, and below the proposer's ballot.

        Holds because it comes from a promise for that ballot (`promises_kept`).
        """
        return all(
            self.is_genuine(self.nodes[n].highest)
            and not self.covers(self.nodes[n].highest, Ballot(self.nodes[n].round, n))
            for n in Id
        )

    @invariant
    def promises_counted(self) -> bool:
        """In phase 1, each acceptor that has replied has joined the proposer's ballot.

        Holds because it has sent a promise (`promises_kept`, `one_phase`).
        """
        return all(
            self.has_joined(a, Ballot(self.nodes[n].round, n))
            for n in Id
            if self.nodes[n].wanted is not None
            for a in self.nodes[n].replies
        )

    @invariant
    def highest_complete(self) -> bool:
        """In phase 1, the highest reported proposal is at least as high as any that those acceptors
        accept below the ballot.

        Holds because each promise is complete (`promises_complete`, `promises_counted`,
        `one_phase`).
        """
        return all(
            self.covers(self.nodes[n].highest, b)
            for n in Id
            if self.nodes[n].wanted is not None
            for a, b in self.acceptances()
            if a in self.nodes[n].replies and b < Ballot(self.nodes[n].round, n)
        )

    @invariant
    def acceptances_counted(self) -> bool:
        """In phase 2, the proposal was sent, and each acceptor that has replied has accepted it.

        Holds because the replies of phase 1 are cleared (`one_phase`).
        """
        return all(self.is_counting(n, self.nodes[n].proposed) for n in Id)

    def is_counting(self, n: Id, value: Value | None) -> bool:
        ballot = Ballot(self.nodes[n].round, n)
        return value is None or (
            Accept(ballot, value) in self.proposals()
            and all((a, ballot) in self.acceptances() for a in self.nodes[n].replies)
        )

    @invariant
    def acceptances_proposed(self) -> bool:
        """An acceptor accepts only in a ballot that has a proposal.

        Holds because it answers that proposal.
        """
        return all(any(p.ballot == b for p in self.proposals()) for _, b in self.acceptances())

    @invariant
    def proposals_prepared(self) -> bool:
        """A quorum has joined the ballot of each proposal.

        Holds because it has replied in phase 1 (`promises_counted`, `promises_kept`).
        """
        return all(
            any(all(self.has_joined(a, p.ballot) for a in q) for q in Quorum)
            for p in self.proposals()
        )

    # --------------------------------------------------------------------------------- safety
    @invariant
    def proposals_safe(self) -> bool:
        """If two proposals have different values, the lower ballot is blocked.

        Holds because a quorum has joined the higher ballot (`promises_counted`, `promises_kept`).
        If no member has accepted the lower ballot, it is blocked. Otherwise the higher value comes
        from a proposal between the two (`highest_complete`, `promises_complete`,
        `highest_proposed`, `proposals_unique`), and induction applies. If the lower proposal is
        made last, nobody has accepted it yet (`ballots_fresh`, `acceptances_proposed`,
        `proposals_prepared`).
        """
        return all(
            self.is_blocked(low.ballot)
            for low in self.proposals()
            for high in self.proposals()
            if low.ballot < high.ballot and low.value != high.value
        )

    @invariant
    def learned_chosen(self) -> bool:
        """A quorum has accepted a proposal of each learned value.

        Holds because the proposer has counted its acceptances (`acceptances_counted`).
        """
        return all(
            any(
                p.value == v and all((a, p.ballot) in self.acceptances() for a in q)
                for p in self.proposals()
                for q in Quorum
            )
            for _, v in self.outputs
            if isinstance(v, Value)
        )


PROOFS = [
    Proof(
        name="any size",
        protocol=PaxosProof,
        of=PaxosCluster,
        order="int",
        lemmas={"any state/agreement": ("learned_chosen", "proposals_safe", "proposals_unique")},
        instances=[
            Model(
                name="3 nodes, 2 ballots",
                protocol=PaxosProof,
                sizes={Id: 3, Value: 2},
                constants={"max_ballots": 2},
            )
        ],
    )
]
