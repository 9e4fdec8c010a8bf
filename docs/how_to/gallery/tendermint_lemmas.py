"""Why Tendermint is safe: after a decision, no other value gets a quorum of prevotes.

**Theorem** Honest validators decide the same value (`agreement`), although fewer than a third of
the validators may send any message at any time.

**Idea** A *polka* is a quorum of prevotes for one value in one round. A decision needs a quorum of
precommits, and each honest one locks its sender on the value. Every later polka has a prevote of
one of these honest validators. That one prevotes for another value only if this value has had a
polka since the lock. By induction on the round, there is no first such polka.
"""

from tendermint import Id, Message, Precommit, Prevote, Proposal, Step, TendermintCluster

from ballotproof import lemma


class Lemmas(TendermintCluster):
    def has_sent(self, p: Id, message: Message) -> bool:
        return any(s == p and m == message for s, _, m in self.sent)

    def by_quorum(self, message: Message) -> bool:
        return sum(1 for p in Id if self.has_sent(p, message)) >= len(Id) - self.f

    @lemma
    def received_were_sent(self) -> bool:
        """A validator stores only messages that were sent."""
        return all(self.has_sent(s, m) for p in Id for s, m in self.nodes[p].received)

    @lemma
    def senders_reached(self) -> bool:
        """An honest validator has reached the round and the step of each of its votes."""
        return all(
            m.round < self.nodes[p].round
            or (
                m.round == self.nodes[p].round
                and self.nodes[p].step != Step.PROPOSE
                and (isinstance(m, Prevote) or self.nodes[p].step == Step.PRECOMMIT)
            )
            for p, _, m in self.sent
            if p not in self.faulty and not isinstance(m, Proposal)
        )

    @lemma
    def prevoted_once(self) -> bool:
        """An honest validator prevotes once in a round."""
        return all(
            m == n
            for p, _, m in self.sent
            for q, _, n in self.sent
            if isinstance(m, Prevote)
            and isinstance(n, Prevote)
            and p == q
            and p not in self.faulty
            and m.round == n.round
        )

    @lemma
    def precommits_locked(self) -> bool:
        """An honest precommit has a quorum of prevotes, and locks its sender."""
        return all(
            self.by_quorum(Prevote(m.round, m.value))
            and self.nodes[p].locked_value is not None
            and m.round <= self.nodes[p].locked_round
            for p, _, m in self.sent
            if p not in self.faulty and isinstance(m, Precommit) and m.value is not None
        )

    @lemma
    def locks_precommitted(self) -> bool:
        """A validator has precommitted the value on which it is locked."""
        return all(
            self.has_sent(p, Precommit(self.nodes[p].locked_round, self.nodes[p].locked_value))
            for p in Id
            if self.nodes[p].locked_value is not None
        )

    @lemma
    def prevotes_respect_locks(self) -> bool:
        """After a precommit, a prevote needs a quorum for its value from that round on."""
        return all(
            any(
                isinstance(k, Prevote)
                and k.value == m.value
                and c.round <= k.round < m.round
                and self.by_quorum(k)
                for _, _, k in self.sent
            )
            for p, _, c in self.sent
            if p not in self.faulty and isinstance(c, Precommit) and c.value is not None
            for q, _, m in self.sent
            if q == p and isinstance(m, Prevote) and m.value is not None and c.round < m.round
        )

    @lemma
    def outputs_decided(self) -> bool:
        """A quorum has precommitted each output."""
        return all(
            any(
                isinstance(m, Precommit) and m.value == x and self.by_quorum(m)
                for _, _, m in self.sent
            )
            for _, x in self.outputs
        )

    @lemma(induction=lambda m: m.round)
    def later_polkas_agree(self) -> bool:
        """Each polka, a quorum of prevotes, since a decision is for its value."""
        return all(
            m.value == d.value
            for _, _, d in self.sent
            if isinstance(d, Precommit) and d.value is not None and self.by_quorum(d)
            for _, _, m in self.sent
            if isinstance(m, Prevote)
            and m.value is not None
            and m.round >= d.round
            and self.by_quorum(m)
        )
