from paxos_commit import *

from ballotproof import lemma


class Lemmas(PaxosCommit):
    def proposed(self, v: Phase2a) -> bool:
        return any(m == v for _, _, m in self.sent)

    def voted(self, a: Acc, v: Phase2a) -> bool:
        return any(s == a and m == Phase2b(v) for s, _, m in self.sent)

    def is_chosen(self, v: Phase2a) -> bool:
        return 2 * len({a for a in Acc if self.voted(a, v)}) > len(Acc)

    def is_decided(self, rm: RM, prepared: bool) -> bool:
        return any(
            isinstance(m, Phase2a) and m.rm == rm and m.prepared == prepared and self.is_chosen(m)
            for _, _, m in self.sent
        )

    def is_outcome(self, commit: bool) -> bool:
        return (
            all(self.is_decided(rm, True) for rm in RM)
            if commit
            else any(self.is_decided(rm, False) for rm in RM)
        )

    def covers(self, a: Acc, rm: RM, b: Ballot, last: Phase2a | None) -> bool:
        return (
            rm in self.nodes[a].promised
            and self.nodes[a].promised[rm] >= b
            and all(
                last is not None and m.vote.ballot <= last.ballot
                for s, _, m in self.sent
                if s == a and isinstance(m, Phase2b) and m.vote.rm == rm and m.vote.ballot < b
            )
        )

    def is_covered(self, m: Phase2a, last: Phase2a | None) -> bool:
        return 2 * len({a for a in Acc if self.covers(a, m.rm, m.ballot, last)}) > len(Acc)

    @lemma
    def rounds_positive(self) -> bool:
        return all(
            self.nodes[a].round >= 0 and all(self.nodes[a].round > 0 for _ in self.nodes[a].open)
            for a in Acc
        )

    @lemma
    def ballots_fresh(self) -> bool:
        return all(
            (m.ballot.leader == Acc.first() and self.nodes[m.rm].state != State.WORKING)
            if m.ballot.round == 0
            else 0 < m.ballot.round <= self.nodes[m.ballot.leader].round
            and (
                m.ballot.round < self.nodes[m.ballot.leader].round
                or m.rm not in self.nodes[m.ballot.leader].open
            )
            for _, _, m in self.sent
            if isinstance(m, Phase2a)
        )

    @lemma
    def proposed_once(self) -> bool:
        return all(
            m == n
            for _, _, m in self.sent
            for _, _, n in self.sent
            if isinstance(m, Phase2a)
            and isinstance(n, Phase2a)
            and m.rm == n.rm
            and m.ballot == n.ballot
        )

    @lemma
    def acceptors_true(self) -> bool:
        return all(
            v.rm == rm
            and self.proposed(v)
            and rm in self.nodes[a].promised
            and v.ballot <= self.nodes[a].promised[rm]
            for a in Acc
            for rm, v in self.nodes[a].votes.items()
        )

    @lemma
    def votes_remembered(self) -> bool:
        return all(
            self.proposed(m.vote)
            and m.vote.rm in self.nodes[a].votes
            and m.vote.ballot <= self.nodes[a].votes[m.vote.rm].ballot
            for a, _, m in self.sent
            if isinstance(a, Acc) and isinstance(m, Phase2b)
        )

    @lemma
    def promises_true(self) -> bool:
        return all(
            self.covers(a, m.rm, m.ballot, m.vote)
            and (
                m.vote is None
                or (m.vote.rm == m.rm and m.vote.ballot < m.ballot and self.proposed(m.vote))
            )
            for a, _, m in self.sent
            if isinstance(a, Acc) and isinstance(m, Phase1b)
        )

    @lemma
    def leaders_true(self) -> bool:
        return all(
            all(
                self.covers(a, rm, Ballot(self.nodes[c].round, c), self.nodes[c].best.get(rm))
                for rm, a in self.nodes[c].promises
            )
            and all(
                v.rm == rm and v.ballot < Ballot(self.nodes[c].round, c) and self.proposed(v)
                for rm, v in self.nodes[c].best.items()
            )
            and all(self.voted(a, v) for v, a in self.nodes[c].acks)
            for c in Acc
        )

    @lemma
    def prepared_by_manager(self) -> bool:
        return all(
            self.proposed(Phase2a(m.rm, Ballot(0, Acc.first()), True))
            for _, _, m in self.sent
            if isinstance(m, Phase2a) and m.prepared
        )

    @lemma(uses=["promises_true", "leaders_true"])
    def proposals_backed(self) -> bool:
        return all(
            self.is_covered(m, None)
            or any(
                isinstance(n, Phase2a)
                and n.rm == m.rm
                and n.ballot < m.ballot
                and n.prepared == m.prepared
                and self.is_covered(m, n)
                for _, _, n in self.sent
            )
            for _, _, m in self.sent
            if isinstance(m, Phase2a) and m.ballot.round > 0
        )

    @lemma
    def prepared_decided(self) -> bool:
        return all(self.is_decided(rm, True) for c in Acc for rm in self.nodes[c].prepared)

    @lemma(uses=["leaders_true", "prepared_decided", "votes_remembered"])
    def outcomes_decided(self) -> bool:
        return all(self.is_outcome(m.commit) for _, _, m in self.sent if isinstance(m, Outcome))

    @lemma
    def states_decided(self) -> bool:
        return all(
            self.is_outcome(True) for rm in RM if self.nodes[rm].state == State.COMMITTED
        ) and all(
            self.is_outcome(False) or self.proposed(Phase2a(rm, Ballot(0, Acc.first()), False))
            for rm in RM
            if self.nodes[rm].state == State.ABORTED
        )

    @lemma(
        induction=lambda m: m.ballot,
        follows_from=["ballots_fresh", "proposed_once", "proposals_backed"],
    )
    def later_proposals_agree(self) -> bool:
        """Hence a later proposal repeats a chosen one."""
        return all(
            m.prepared == d.prepared
            for _, _, d in self.sent
            if isinstance(d, Phase2a) and self.is_chosen(d)
            for _, _, m in self.sent
            if isinstance(m, Phase2a) and m.rm == d.rm and m.ballot >= d.ballot
        )

    @lemma(follows_from=["later_proposals_agree", "prepared_by_manager", "proposed_once"])
    def decided_once(self) -> bool:
        """Hence an instance decides once."""
        return all(
            not self.is_decided(rm, False)
            and not self.proposed(Phase2a(rm, Ballot(0, Acc.first()), False))
            for rm in RM
            if self.is_decided(rm, True)
        )

    @lemma(follows_from=["decided_once", "states_decided"])
    def managers_agree(self) -> bool:
        """Hence the goal."""
        return self.consistent()
