"""Why Raft is safe with an asynchronous disk: a server holds only what it has written.

**Theorem** In :mod:`ballotproof.spec.nodes.features.async_disk`, the properties of Raft hold, and
nothing is acknowledged before it is on disk. This holds for any number of servers, terms, entries
and restarts.

**Idea** The argument of :mod:`ballotproof.proofs.nodes.raft` counts the servers that have *held* an
entry. Here a server holds one only once it is on its disk, so a restart loses nothing that was
held (`held_stored`). An acknowledgement that waits for a write is still true when it is sent
(`owed_matches`).
"""

# Type checkers take each node for a `Raft`, since that is the first base's.
# mypy: disable-error-code="attr-defined"
# pyright: reportAttributeAccessIssue=false

from __future__ import annotations

from dataclasses import replace

from ....spec.lang import Citations, Proof, lemma
from ....spec.nodes.features.async_disk import MODELS, AsyncDiskCluster
from ....spec.nodes.raft import AppendReply, Id
from ..raft import LEMMAS, RaftProof

FOLLOWING = (
    "appends_truthful", "led_unique", "logs_match", "leader_log_kept", "leader_log_recorded",
    "led_by_leader", "elected_once", "candidates_not_elected",
)  # fmt: skip
"""Why a follower keeps what it shares with the leader of its term."""


class AsyncDiskLemmas(RaftProof, AsyncDiskCluster):
    """The lemmas of Raft, in which a server holds an entry only once it is on its disk."""

    def holds_entry(self, s: Id, i: int) -> bool:
        return self.entry(s, i).term == self.term(s) and i < len(self.nodes[s].disk)

    @lemma
    def disk_is_prefix(self) -> bool:
        """A disk has the first entries of its log."""
        return all(len(self.nodes[s].disk) <= len(self.nodes[s].log) for s in Id) and all(
            self.nodes[s].disk[i] == self.nodes[s].log[i]
            for s in Id
            for i in range(min(len(self.nodes[s].disk), len(self.nodes[s].log)))
        )

    @lemma
    def begins_empty(self) -> bool:
        """A server has no entries before its first start, which loads the disk."""
        return all(self._has_started(s) or len(self.nodes[s].log) == 0 for s in Id)

    @lemma(uses=[disk_is_prefix, "held_kept", "held_agrees", "appends_truthful"])
    def held_stored(self) -> bool:
        """A held entry stays on the disk, unless it is blocked."""
        return all(i < len(self.nodes[s].disk) or self.is_blocked(t, i) for s, t, i in self.held)

    @lemma(uses=["appends_truthful", "led_unique"])
    def owed_in_log(self) -> bool:
        """What a follower has yet to acknowledge lies in its leader's log."""
        return all(
            self.nodes[s].owed >= 0 and self.reaches(self.term(s), self.nodes[s].owed) for s in Id
        )

    @lemma(uses=[owed_in_log, *FOLLOWING])
    def owed_matches(self) -> bool:
        """Up to there, the follower's log equals its leader's."""
        return all(
            self.has(s, i, e.term)
            for s in Id
            for t, i, e in self.led
            if t == self.term(s) and i < self.nodes[s].owed
        )

    @lemma(uses=[disk_is_prefix, owed_matches, owed_in_log, "replies_in_log", *FOLLOWING])
    def acknowledged_stored(self) -> bool:
        """Within a term, a follower keeps what it has acknowledged, and keeps it on its disk."""
        return all(
            m.index <= len(self.nodes[s].disk)
            for s, _, m in self.sent
            if isinstance(m, AppendReply) and m.success and m.term == self.term(s)
        )

    @lemma(uses=[disk_is_prefix, owed_matches, owed_in_log, "replies_in_log", *FOLLOWING])
    def acknowledged_matches(self) -> bool:
        """Those entries are the leader's."""
        return all(
            self.has(s, i, e.term)
            for s, _, m in self.sent
            if isinstance(m, AppendReply) and m.success and m.term == self.term(s)
            for t, i, e in self.led
            if t == m.term and i < m.index
        )

    @lemma
    def replies_not_ahead(self) -> bool:
        """The sender of a reply has reached its term."""
        return all(m.term <= self.term(s) for s, _, m in self.sent if isinstance(m, AppendReply))

    @lemma
    def matches_acknowledged(self) -> bool:
        """A match index comes from a reply of the term."""
        return all(
            index == 0 or (s, c, AppendReply(self.term(c), True, index)) in self.sent
            for c in Id
            for s, index in self.nodes[c].match_index.items()
        )

    citations = Citations(
        acknowledged_is_on_disk=[matches_acknowledged, acknowledged_stored],
    )


PROOFS = [
    Proof(
        name="any size",
        protocol=AsyncDiskLemmas,
        of=AsyncDiskCluster,
        lemmas=LEMMAS,
        instances=[replace(MODELS[0], protocol=AsyncDiskLemmas, expect=None)],
        slow=True,
    )
]
