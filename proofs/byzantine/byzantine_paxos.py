"""Why Byzantine Paxos is safe: a correct acceptor endorses only values that are safe.

**Theorem** If at most *f* of *n* > 3 *f* nodes are faulty, then at most one value is chosen
(:mod:`ballotproof.spec.byzantine.byzantine_paxos`).

**Idea** Any two quorums share a correct acceptor, so the argument of Paxos holds for the correct
acceptors. A leader may lie, so each acceptor checks a suggested value itself, and announces that it
*endorses* it. A value that a quorum has endorsed plays the part of the leader's proposal.

**The argument**

1. A correct acceptor endorses one value in a ballot (`one_endorsement`), and votes only for what a
   quorum has endorsed (`votes_endorsed`). So a ballot has votes for one value
   (`one_value_per_ballot`).
2. Its promise reports its highest vote below that ballot (`votes_known`, `promises_truthful`).
3. When it endorses a value, no other can be chosen in a lower ballot (`endorsements_safe`).
4. A chosen value has a correct vote, and so a correct endorsement. By 1 and 3, no other value is
   chosen in that ballot or a lower one (`agreement`).
"""

from __future__ import annotations

from ...spec.byzantine.byzantine_paxos import ByzantinePaxos, Endorsement
from ...spec.consensus import Value
from ...spec.lang import Model, Proof, invariant
from ...spec.paxos.single_decree import Accepted, Promise
from ...spec.voting import Acceptor, Ballot, Vote


class ByzantinePaxosProof(ByzantinePaxos):
    """Byzantine Paxos, with the reasons for which a value is safe."""

    def covers(self, w: Vote | None, m: Accepted) -> bool:
        """The vote w is that of the message, or a later one."""
        return w is not None and (w.ballot > m.ballot or w == Vote(m.ballot, m.value))

    def is_choosable(self, b: Ballot, v: Value) -> bool:
        """A quorum has voted for v in ballot b, or may yet do so."""
        return self.is_quorum(
            frozenset(
                a for a in Acceptor if Accepted(a, b, v) in self.sent or self.promised[a] <= b
            )
        )

    @invariant
    def one_endorsement(self) -> bool:
        """A correct acceptor endorses at most one value in a ballot.

        Holds because it endorses only if it has not done so in that ballot.
        """
        return all(
            m.value == n.value
            for m in self.sent.of(Endorsement)
            for n in self.sent.of(Endorsement)
            if m.acceptor == n.acceptor and m.ballot == n.ballot
        )

    @invariant
    def votes_endorsed(self) -> bool:
        """A correct vote is for a value that a quorum has endorsed in that ballot.

        Holds because the acceptor waits for those endorsements.
        """
        return all(self.is_endorsed(m.ballot, m.value) for m in self.sent.of(Accepted))

    @invariant
    def one_value_per_ballot(self) -> bool:
        """The correct votes of a ballot are for one value.

        Holds because the quorums of `votes_endorsed` share a correct acceptor (`one_endorsement`).
        """
        return all(
            m.value == n.value
            for m in self.sent.of(Accepted)
            for n in self.sent.of(Accepted)
            if m.ballot == n.ballot
        )

    @invariant
    def votes_known(self) -> bool:
        """An acceptor remembers its highest vote, and has joined that ballot or a higher one.

        Holds because it never votes below the ballot that it has joined, and all correct votes of
        one ballot are for the same value (`one_value_per_ballot`).
        """
        return all(
            self.covers(self.vote[m.acceptor], m) and self.promised[m.acceptor] >= m.ballot
            for m in self.sent.of(Accepted)
        )

    @invariant
    def promises_truthful(self) -> bool:
        """The sender of a promise stays in that ballot or above, and has reported its highest vote
        below it.

        Holds because it reports the highest vote that it has cast, and afterwards never votes in a
        lower ballot (`votes_known`).
        """
        return all(
            self.promised[m.acceptor] >= m.ballot
            and all(
                self.covers(m.vote, n)
                for n in self.sent.of(Accepted)
                if n.acceptor == m.acceptor and n.ballot < m.ballot
            )
            for m in self.sent.of(Promise)
        )

    @invariant
    def endorsements_safe(self) -> bool:
        """Below the ballot of a correct endorsement, no other value can be chosen.

        Holds because a quorum's promises rule out other values from the highest reported ballot on
        (`promises_truthful`). The induction hypothesis covers the lower ballots, since a correct
        acceptor has endorsed the value in that ballot or a later one.
        """
        return all(
            v == m.value
            for m in self.sent.of(Endorsement)
            for b in Ballot
            for v in Value
            if b < m.ballot and self.is_choosable(b, v)
        )

    @invariant
    def votes_safe(self) -> bool:
        """Below the ballot of a correct vote, no other value can be chosen.

        Holds because a quorum has endorsed the value of the vote. That quorum has a correct member,
        to whose endorsement the previous lemma applies. This uses `votes_endorsed` and
        `endorsements_safe`.
        """
        return all(
            v == m.value
            for m in self.sent.of(Accepted)
            for b in Ballot
            for v in Value
            if b < m.ballot and self.is_choosable(b, v)
        )


PROOFS = [
    Proof(
        name="any size",
        protocol=ByzantinePaxosProof,
        of=ByzantinePaxos,
        lemmas={"agreement": ("one_value_per_ballot", "votes_safe")},
        instances=[
            Model(
                name="4 acceptors, 2 ballots",
                protocol=ByzantinePaxosProof,
                sizes={Acceptor: 4, Ballot: 2, Value: 2},
                constants={"f": 1, "faulty": {4}},
                slow=True,
            )
        ],
    ),
]
