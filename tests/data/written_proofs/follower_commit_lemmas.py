from follower_commit import FollowerCommit, Stored

from ballotproof import lemma
from ballotproof.proofs.nodes.raft import RaftProof
from ballotproof.spec.nodes.raft import AppendEntries, Id, Quorum


class Lemmas(RaftProof, FollowerCommit):
    def observe(self, s: Id) -> None:
        super().observe(s)
        t, k = self.term(s), self.nodes[s].commit_index - 1
        if self.has(s, k, t) and any(all((r, t, k) in self.held for r in q) for q in Quorum):
            self.decided.add((t, k))

    def commits_own(self, s: Id) -> bool:
        k = self.nodes[s].commit_index
        return self.has(s, k - 1, self.term(s)) and (
            self.leads(s)
            or any(all(self.nodes[s].stored.get(r, 0) >= k for r in q) for q in Quorum)
        )

    @lemma
    def appends_held(self) -> bool:
        """A leader has held each entry of its term that it sends."""
        return all(
            (s, m.term, m.prev_log_index) in self.held
            for s, _, m in self.sent
            if isinstance(m, AppendEntries) and m.entry is not None and m.entry.term == m.term
        )

    @lemma
    def notices_held(self) -> bool:
        """A follower has held what it reports."""
        return all(
            (s, m.term, m.index - 1) in self.held for s, _, m in self.sent if isinstance(m, Stored)
        )

    @lemma(
        uses=[
            appends_held,
            notices_held,
            "appends_truthful",
            "led_terms",
            "log_backed",
            "led_unique",
            "held_created",
        ]
    )
    def stored_held(self) -> bool:
        """A server counts only what the others have held in its term."""
        return all(
            (r, self.term(s), i - 1) in self.held
            for s in Id
            for r, i in self.nodes[s].stored.items()
        )

    @lemma(
        uses=[
            "log_backed",
            "led_unique",
            "led_terms",
            "held_created",
            "leader_log_kept",
            "leader_log_recorded",
        ]
    )
    def held_downward(self) -> bool:
        """With an entry of a term, a server has held the earlier ones of that term."""
        return all(
            (s, t, j) in self.held
            for s, t, i in self.held
            for u, j, e in self.led
            if u == t and e.term == t and j <= i
        )

    @lemma(uses=[stored_held, held_downward, "log_backed"])
    def last_decided_recorded(self) -> bool:
        """What a server commits by its own count is recorded."""
        return all(
            (self.term(s), self.nodes[s].commit_index - 1) in self.decided
            for s in Id
            if self.commits_own(s)
        )

    @lemma(follows_from=[last_decided_recorded, "log_backed"])
    def leader_commits_decided(self) -> bool:
        """The entries before that one are then committed too."""
        return all(
            self.is_committed(self.term(s), j, self.entry(s, j))
            for s in Id
            if self.commits_own(s)
            for j in range(self.nodes[s].commit_index)
        )

    @lemma(follows_from=[notices_held, "held_created", "led_terms"])
    def notices_positive(self) -> bool:
        """A report names an entry."""
        return all(m.term >= 1 and m.index >= 1 for _, _, m in self.sent if isinstance(m, Stored))
