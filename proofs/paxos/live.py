"""Why Paxos decides: a proposer without a rival needs two answers from each member of one quorum.

**Theorem** A value is chosen once one proposer has no rival and a quorum responds, whatever the
lower ballots have done and still do (:mod:`ballotproof.spec.paxos.live`).

**The argument** Call that proposer the *leader*, and that quorum *responsive*. The *rank* is the
work that is left in the leader's ballot: to start it, to collect the promises of the responsive
quorum, to propose, and to collect the votes. Messages are never taken back, so no step adds to that
work. It remains to see that some step which must eventually happen always does a part of it.

1. No acceptor gets above the leader's ballot (`no_rival`), since it joins only ballots that were
   started (`joined_started`, `proposals_started`). So it can always vote in that ballot.
2. Until the leader proposes, an acceptor is in its ballot only by a promise (`joined_by_promise`).
   So one that has not promised yet can do so.
3. With the promises of a quorum the leader can propose, since one of the votes that it reports is
   the highest (`highest_vote_exists`, `some_value_safe`).
4. With the votes of a quorum, the value is chosen.
"""

from __future__ import annotations

from ...spec.consensus import Value
from ...spec.lang import Model, Proof, Ranking, invariant
from ...spec.paxos.live import LEADER_AND_QUORUM_RESPOND, UnrivalledPaxos
from ...spec.paxos.single_decree import Accept, Accepted, Prepare, Promise
from ...spec.voting import Acceptor, Ballot, Quorum, Vote
from .single_decree import LEMMAS, SingleDecreeProof


class UnrivalledPaxosProof(SingleDecreeProof, UnrivalledPaxos):
    """Paxos, with the reasons why nothing stops the leader."""

    @invariant
    def quorum_named(self) -> bool:
        """Where there is a leader, there is a responsive quorum.

        Holds because the step that chooses the leader also chooses that quorum.
        """
        return self.leader is None or self.responsive is not None

    @invariant
    def promises_started(self) -> bool:
        """A promise is for a ballot that was started.

        Holds because it answers the message that starts it.
        """
        return all(Prepare(m.ballot) in self.sent for m in self.sent.of(Promise))

    @invariant
    def proposals_started(self) -> bool:
        """A proposal is in a ballot that was started.

        Holds because it needs a promise (`promises_started`).
        """
        return all(Prepare(m.ballot) in self.sent for m in self.sent.of(Accept))

    @invariant
    def joined_by_promise(self) -> bool:
        """If an acceptor is in a ballot, it has sent a promise for that ballot, or the ballot has a
        proposal.

        Holds because an acceptor joins a ballot only by promising or by voting.
        """
        return all(
            self.has_joined(a, b) or self.has_proposal(b)
            for a in Acceptor
            for b in Ballot
            if self.promised[a] == b
        )

    @invariant
    def joined_started(self) -> bool:
        """Every ballot that an acceptor has joined was started.

        Holds because such a ballot has a promise or a proposal, and both occur only in started
        ballots. This uses `joined_by_promise`, `promises_started` and `proposals_started`.
        """
        return all(
            Prepare(b) in self.sent for a in Acceptor for b in Ballot if self.promised[a] == b
        )

    @invariant
    def no_rival(self) -> bool:
        """No ballot above the leader's is started.

        Holds because the theorem assumes that the leader has no rival, and a guard of the protocol
        expresses that.
        """
        return all(self.leader is None or m.ballot <= self.leader for m in self.sent.of(Prepare))

    @invariant
    def highest_vote_exists(self) -> bool:
        """If a quorum's promises for a ballot report any votes, one of those votes is the highest.

        Holds because each new report either becomes the highest or leaves the highest unchanged.
        """
        return all(
            any(self.follows(v, self.reported(b, q)) for v in Value) for b in Ballot for q in Quorum
        )

    def reported(self, b: Ballot, q: Quorum) -> frozenset[Vote]:
        """The votes that the members of q report for ballot b."""
        return frozenset(
            m.vote
            for m in self.sent.of(Promise)
            if m.ballot == b and m.acceptor in q and m.vote is not None
        )

    @invariant
    def some_value_safe(self) -> bool:
        """Where a quorum has promised, some value may be proposed.

        Holds because the leader may propose the value of the highest reported vote, or any value if
        no vote is reported (`highest_vote_exists`).
        """
        return all(
            any(self.shown_safe_at(b, v) for v in Value)
            for b in Ballot
            for q in Quorum
            if all(self.has_joined(a, b) for a in q)
        )

    def has_proposal(self, b: Ballot) -> bool:
        """A value has been proposed in ballot b."""
        return any(m.ballot == b for m in self.sent.of(Accept))

    def has_voted(self, a: Acceptor, b: Ballot) -> bool:
        """Acceptor a has voted in ballot b."""
        return any(m.acceptor == a and m.ballot == b for m in self.sent.of(Accepted))

    # ------------------------------------------------------------------------------ ranking
    def work_left(self) -> tuple[bool, frozenset[Acceptor], bool, frozenset[Acceptor]]:
        """What the leader's ballot still lacks: its start, promises, a proposal, and votes."""
        b = self.leader
        return (
            b is not None and Prepare(b) not in self.sent,
            frozenset(a for a in Acceptor if b is not None and not self.has_joined(a, b)),
            b is not None and not self.has_proposal(b),
            frozenset(a for a in Acceptor if b is not None and not self.has_voted(a, b)),
        )

    def is_unstarted(self) -> bool:
        """The leader's ballot has not been started."""
        return self.leader is not None and Prepare(self.leader) not in self.sent

    def owes_promise(self, a: Acceptor, m: Prepare) -> bool:
        """The leader lacks the promise of a, which a can give (`quorum_named`, `no_rival`,
        `joined_started`, `joined_by_promise`)."""
        return m.ballot == self.leader and not self.has_joined(a, m.ballot)

    def has_promises(self, b: Ballot) -> bool:
        """The leader has the promises that it needs to propose (`some_value_safe`)."""
        q = self.responsive
        return q is not None and all(self.has_joined(a, b) for a in q)

    def owes_vote(self, a: Acceptor, m: Accept) -> bool:
        """The leader lacks the vote of a, which a can give (`no_rival`, `joined_started`). All
        votes are for its one proposal (`validity`, `one_value_per_ballot`)."""
        return m.ballot == self.leader and not self.has_voted(a, m.ballot)


PROOFS = [
    Proof(
        name="any size",
        protocol=UnrivalledPaxosProof,
        of=UnrivalledPaxos,
        lemmas={**LEMMAS, "decides_leader_proposes_stays_helpful": ()},
        fairness=LEADER_AND_QUORUM_RESPOND,
        timing=["no ballot above the leader's is started"],
        rankings=[
            Ranking(
                of=UnrivalledPaxos.decides,
                rank=UnrivalledPaxosProof.work_left,
                helpful={
                    UnrivalledPaxos.leader_prepares: UnrivalledPaxosProof.is_unstarted,
                    UnrivalledPaxos.quorum_promises: UnrivalledPaxosProof.owes_promise,
                    UnrivalledPaxos.leader_proposes: UnrivalledPaxosProof.has_promises,
                    UnrivalledPaxos.quorum_accepts: UnrivalledPaxosProof.owes_vote,
                },
            )
        ],
        instances=[
            Model(
                name="3 acceptors, 2 ballots, 2 values",
                protocol=UnrivalledPaxosProof,
                sizes={Acceptor: 3, Ballot: 2, Value: 2},
            ),
        ],
    ),
]
