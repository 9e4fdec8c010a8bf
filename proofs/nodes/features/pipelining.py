"""Why Raft is safe with pipelining: a batch is a part of its leader's log.

**Theorem** In :mod:`ballotproof.spec.nodes.features.pipelining`, the properties of Raft hold for
any number of servers, terms, entries and restarts.

**Idea** A batch says of several entries what an AppendEntries message says of one
(`batches_truthful`). A follower keeps its entries before the batch, and those in it that are not
new. Both are the leader's (`batches_fit`, `batches_overlap`), so afterwards its log equals the
leader's up to the end of the batch. The rest is the argument of
:mod:`ballotproof.proofs.nodes.raft`.
"""

# Type checkers take each node for a `Raft`, since that is the first base's.
# mypy: disable-error-code="attr-defined"
# pyright: reportAttributeAccessIssue=false

from __future__ import annotations

from dataclasses import replace

from ....spec.lang import Citations, Proof, lemma
from ....spec.nodes.features.pipelining import MODELS, Batch, PipeliningCluster
from ....spec.nodes.raft import Entry, Id
from ..raft import LEMMAS, RaftProof


def begin_of(m: Batch) -> int:
    return m.header.prev_log_index


def end_of(m: Batch) -> int:
    return m.header.prev_log_index + len(m.entries)


def entry_of(m: Batch, j: int) -> Entry:
    """The entry that a batch has for position j of the log."""
    return m.entries[j - m.header.prev_log_index]


class PipeliningLemmas(RaftProof, PipeliningCluster):
    """The lemmas of Raft, and their counterparts for batches."""

    @lemma
    def window_in_log(self) -> bool:
        """A leader has sent only entries of its log."""
        return all(
            self.nodes[c].sent_index.get(s, 0) <= len(self.nodes[c].log)
            for c in Id
            if self.leads(c) or self.stands(c)
            for s in Id
        )

    @lemma(uses=[window_in_log, "progress_in_log", "leader_log_recorded"])
    def batches_begin_in_log(self) -> bool:
        """A batch names the entry before it in the log of its term's leader."""
        return all(
            begin_of(m) == 0
            or self.leader_has(m.header.term, begin_of(m) - 1, m.header.prev_log_term)
            for _, _, m in self.sent
            if isinstance(m, Batch)
        )

    @lemma(uses=[window_in_log, "progress_in_log", "leader_log_recorded"])
    def batches_truthful(self) -> bool:
        """Its entries are that leader's."""
        return all(
            (m.header.term, j, self.recorded(entry_of(m, j))) in self.led
            for _, _, m in self.sent
            if isinstance(m, Batch)
            for j in range(begin_of(m), end_of(m))
        )

    @lemma(uses=["last_commit_decided", "commit_in_log"])
    def batches_covered(self) -> bool:
        """Its commit index reaches no further than a leader has committed by then."""
        return all(
            any(t <= m.header.term and m.header.leader_commit <= i + 1 for t, i in self.decided)
            for _, _, m in self.sent
            if isinstance(m, Batch) and m.header.leader_commit > 0
        )

    @lemma(follows_from=[batches_covered, "decided_backed", "led_terms"])
    def batches_decided(self) -> bool:
        """So the leader's entries up to that index are committed."""
        return all(
            self.is_committed(t, j, e)
            for _, _, m in self.sent
            if isinstance(m, Batch)
            for t, j, e in self.led
            if t == m.header.term and j < m.header.leader_commit
        )

    @lemma(follows_from=[batches_begin_in_log, "logs_match", "led_terms"])
    def batches_fit(self) -> bool:
        """A log that a batch fits equals the leader's before that batch."""
        return all(
            (m.header.term, j, self.recorded(self.entry(s, j))) in self.led
            for _, _, m in self.sent
            if isinstance(m, Batch)
            for s in Id
            if self.term(s) <= m.header.term and begin_of(m) <= len(self.nodes[s].log)
            if self.nodes[s].term_at(begin_of(m)) == m.header.prev_log_term
            for j in range(begin_of(m))
        )

    @lemma(
        follows_from=[
            batches_truthful, "logs_match", "led_unique", "led_terms", "commit_agrees",
            "commit_in_log",
        ]
    )  # fmt: skip
    def batches_overlap(self) -> bool:
        """A follower already has each entry of a batch that it does not take for new."""
        return all(
            0 <= j < len(self.nodes[s].log)
            and self.recorded(self.entry(s, j)) == self.recorded(entry_of(m, j))
            for _, _, m in self.sent
            if isinstance(m, Batch)
            for s in Id
            if self.term(s) <= m.header.term
            for j in range(begin_of(m), end_of(m))
            if not self.nodes[s].is_new(j + 1, entry_of(m, j))
        )

    citations = Citations(
        log_backed=[
            batches_truthful, batches_fit, batches_overlap, "led_backed", "logs_match",
            "appends_truthful",
        ],
    )  # fmt: skip


PROOFS = [
    Proof(
        name="any size",
        protocol=PipeliningLemmas,
        of=PipeliningCluster,
        lemmas=LEMMAS | {"any state/commit_agrees": ()},  # citations put it before its premises
        instances=[replace(MODELS[0], protocol=PipeliningLemmas, expect=None)],
        slow=True,
    )
]
