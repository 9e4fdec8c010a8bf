"""Why Ben-Or's protocol is safe: after a decision, everyone reports the decided bit.

**Theorem** All processes decide the same bit (`agreement`). The proof covers every outcome of the
coins, and says nothing about termination.

**Idea** A process proposes a bit only if a majority has reported it, so the proposals of a round
name at most one bit. A decision needs a majority of such proposals. No majority has then abstained,
so nobody tosses a coin, and everyone reports that bit in the next round. By induction on the round,
no other bit is reported or proposed again.
"""

from ben_or import Bit, Consensus, Proc, Proposal, Report, Waiting, most

from ballotproof import lemma


class Lemmas(Consensus):
    def reported(self, p: Proc, r: int, b: Bit) -> bool:
        return any(s == p and m == Report(r, b) for s, _, m in self.sent)

    def proposed(self, p: Proc, r: int, b: Bit | None) -> bool:
        return any(s == p and m == Proposal(r, b) for s, _, m in self.sent)

    def is_decided(self, r: int, b: Bit | None) -> bool:
        return b is not None and most(len({p for p in Proc if self.proposed(p, r, b)}))

    @lemma
    def stored_were_sent(self) -> bool:
        """A process stores only messages that were sent."""
        return all(
            self.reported(k[1], k[0], b) for p in Proc for k, b in self.nodes[p].reports.items()
        ) and all(
            self.proposed(k[1], k[0], b) for p in Proc for k, b in self.nodes[p].proposals.items()
        )

    @lemma
    def rounds_begin(self) -> bool:
        """A process is in round 0 until it has its input."""
        return all(
            self.nodes[p].round >= 0
            and (self.nodes[p].round == 0) == (self.nodes[p].waiting == Waiting.INPUT)
            for p in Proc
        )

    @lemma
    def senders_reached(self) -> bool:
        """A process has reached the round and the phase of each of its messages."""
        return all(
            1 <= m.round <= self.nodes[p].round
            and (
                isinstance(m, Report)
                or m.round < self.nodes[p].round
                or self.nodes[p].waiting == Waiting.PROPOSALS
            )
            for p, _, m in self.sent
        )

    @lemma
    def sent_once(self) -> bool:
        """A process sends one report and one proposal in a round."""
        return all(
            m == n
            for p, _, m in self.sent
            for q, _, n in self.sent
            if p == q and m.round == n.round and isinstance(m, Report) == isinstance(n, Report)
        )

    @lemma
    def proposals_backed(self) -> bool:
        """A majority has reported each proposed bit."""
        return all(
            most(len({p for p in Proc if self.reported(p, m.round, m.bit)}))
            for _, _, m in self.sent
            if isinstance(m, Proposal) and m.bit is not None
        )

    @lemma
    def abstentions_backed(self) -> bool:
        """If someone abstains, both bits were reported in that round."""
        return all(
            any(self.reported(p, m.round, b) for p in Proc)
            for _, _, m in self.sent
            if isinstance(m, Proposal) and m.bit is None
            for b in Bit
        )

    @lemma
    def reports_backed(self) -> bool:
        """A reported bit was proposed in the round before, unless a majority abstained."""
        return all(
            any(self.proposed(p, m.round - 1, m.bit) for p in Proc)
            or most(len({p for p in Proc if self.proposed(p, m.round - 1, None)}))
            for _, _, m in self.sent
            if isinstance(m, Report) and m.round > 1
        )

    @lemma
    def outputs_decided(self) -> bool:
        """A majority has proposed each output in one round."""
        return all(
            any(
                isinstance(m, Proposal) and m.bit == b and self.is_decided(m.round, b)
                for _, _, m in self.sent
            )
            for _, b in self.outputs
        )

    @lemma(induction=lambda m: m.round)
    def later_reports_agree(self) -> bool:
        """All reports after a decision have its bit."""
        return all(
            m.bit == d.bit
            for _, _, d in self.sent
            if isinstance(d, Proposal) and self.is_decided(d.round, d.bit)
            for _, _, m in self.sent
            if isinstance(m, Report) and m.round > d.round
        )
