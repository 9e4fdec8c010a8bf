"""Why two-phase commit is safe: every decision is the one that the durable records fix.

**Theorem** All sites reach the same outcome (`ac1_same_decision`), and they commit only if every
site has voted yes (`ac3_commit_needs_every_yes`).

**Idea** A commit is *final* once the coordinator has recorded it. An abort is final once the
coordinator has recorded it, or a site has decided without a yes on its disk. The coordinator
commits only with every yes, so the two outcomes are never both final. A site learns only a final
outcome. There are no rounds, so the proof needs no induction on them.
"""

from two_phase_commit import AtomicCommitment, Decision, Outcome, Site, Timer, Vote, VoteReq

from ballotproof import lemma


class Lemmas(AtomicCommitment):
    def is_final(self, outcome: Outcome) -> bool:
        if outcome == Outcome.COMMIT:
            return self.nodes[self.coordinator].decision == Outcome.COMMIT
        return self.nodes[self.coordinator].decision == Outcome.ABORT or any(
            self.nodes[s].decision is not None and not self.nodes[s].yes_record for s in Site
        )

    @lemma
    def only_the_coordinator_asks(self) -> bool:
        """Only the coordinator starts a vote."""
        return (
            all(s == self.coordinator for s in Site if self.nodes[s].start_record)
            and all(s == self.coordinator for s, timer in self.timers if timer == Timer.VOTES)
            and all(s == self.coordinator for s, _, m in self.sent if isinstance(m, VoteReq))
        )

    @lemma
    def votes_true(self) -> bool:
        """A site records its yes before it sends it."""
        return all(
            to == self.coordinator and (not m.yes or self.nodes[s].yes_record)
            for s, to, m in self.sent
            if isinstance(m, Vote)
        ) and all(self.nodes[s].yes_record for c in Site for s in self.nodes[c].yes_from)

    @lemma
    def commit_has_every_yes(self) -> bool:
        """The coordinator commits only if every site has voted yes."""
        return not self.is_final(Outcome.COMMIT) or all(self.nodes[s].yes_record for s in Site)

    @lemma
    def decisions_final(self) -> bool:
        """Every decision, stored, sent or output, is the final one."""
        return (
            all(self.is_final(o) for s in Site for o in Outcome if self.nodes[s].decision == o)
            and all(self.is_final(m.outcome) for _, _, m in self.sent if isinstance(m, Decision))
            and all(self.is_final(o) for _, o in self.outputs)
        )
