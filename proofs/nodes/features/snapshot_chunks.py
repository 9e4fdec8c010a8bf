"""Why Raft is safe with snapshots in chunks: an index names one state, whoever sends it.

**Theorem** In :mod:`ballotproof.spec.nodes.features.snapshot_chunks`, the properties of Raft hold,
and each state machine is what the entries up to its commit index make it (`states_agree`). This
holds for any number of servers, terms, entries, snapshots and restarts.

**Idea** The last chunk says of the log what a whole snapshot does in
:mod:`ballotproof.proofs.nodes.raft_snapshots`. The first has the state after the committed entries
up to its index, and all servers agree on those. So it fits each last chunk with the same index
(`received_value_right`).
"""

# Type checkers take each node for a `Raft`, since that is the first base's.
# mypy: disable-error-code="attr-defined"
# pyright: reportAttributeAccessIssue=false

from __future__ import annotations

from dataclasses import replace

from ....spec.lang import Proof, action, lemma
from ....spec.nodes.features.feature import AnyMessage
from ....spec.nodes.features.snapshot_chunks import (
    MODELS,
    ChunkReply,
    FirstChunk,
    LastChunk,
    SnapshotChunksCluster,
)
from ....spec.nodes.raft import Id
from ....spec.nodes.raft_snapshots import InstallSnapshot, Snapshot
from .. import raft_snapshots
from ..raft_snapshots import Compaction, SnapshotsProof

LINKS = ("snapshots_applied", "placeholders_dated", "commit_in_log")
"""These connect a server's real log with the one of which the lemmas speak."""


class ChunkCompaction(Compaction, SnapshotChunksCluster):
    """A server that installs a snapshot also gets the sender's record of its entries."""

    @action
    def receive(
        self,
        node: Id,
        sender: Id,
        message: AnyMessage | InstallSnapshot | FirstChunk | ChunkReply | LastChunk,
    ) -> None:
        base = self.base(node)
        super().receive(node, sender, message)  # type: ignore[arg-type]  # it is widened
        if isinstance(message, LastChunk) and self.base(node) != base:
            self.compacted[node] = self.compacted[sender][: self.base(node)]


class SnapshotChunksLemmas(SnapshotsProof, ChunkCompaction):  # type: ignore[misc]  # as its first base
    """The lemmas about whole snapshots, and their counterparts for chunks."""

    @lemma(uses=["snapshots_applied", "progress_in_log"])
    def chunks_sent(self) -> bool:
        """The sender of a chunk has compacted at least that far."""
        return all(
            0 < m.index <= self.base(c)
            for c, _, m in self.sent
            if isinstance(m, FirstChunk | LastChunk)
        )

    @lemma(uses=["leaders_elected"])
    def chunk_senders_elected(self) -> bool:
        """A last chunk is sent only in a term that has a leader."""
        return all(
            any(t == m.term for t, _ in self.elected)
            for _, _, m in self.sent
            if isinstance(m, LastChunk)
        )

    @lemma(uses=[chunks_sent, "snapshots_committed", "compacted_agree", *LINKS])
    def last_chunks_truthful(self) -> bool:
        """A last chunk stands for a committed prefix of the log of its term's leader."""
        return all(
            (m.term, i, self.recorded(self.compacted[c][i])) in self.led
            and self.is_committed(m.term, i, self.recorded(self.compacted[c][i]))
            and (i < m.index - 1 or self.compacted[c][i].term == m.placeholder.term)
            for c, _, m in self.sent
            if isinstance(m, LastChunk)
            for i in range(min(m.index, len(self.compacted[c])))
        )

    @lemma(follows_from=[last_chunks_truthful, chunks_sent, "snapshots_applied"])
    def last_chunks_end_led(self) -> bool:
        """Its placeholder has the term of that leader's entry at its index."""
        return all(
            self.ends_in_log(m.term, self.compacted[c], Snapshot(m.index, m.placeholder, None))
            for c, _, m in self.sent
            if isinstance(m, LastChunk)
        )

    @lemma(uses=[chunks_sent, "snapshot_values_right", "compacted_agree", *LINKS])
    def first_chunks_right(self) -> bool:
        """A first chunk has the state after the sender's entries up to its index."""
        return all(
            self.is_state(c, m.value, m.index) for c, _, m in self.sent if isinstance(m, FirstChunk)
        )

    @lemma
    def received_was_sent(self) -> bool:
        """A follower keeps only a chunk that was sent to it."""
        return all(
            self.nodes[s].received is None
            or any((c, s, self.nodes[s].received) in self.sent for c in Id)
            for s in Id
        )

    @lemma(
        follows_from=[received_was_sent, first_chunks_right, chunks_sent, "compacted_agree", *LINKS]
    )
    def received_value_right(self) -> bool:
        """That chunk has the state of any server that has compacted up to its index."""
        return all(self.fits(self.nodes[s].received, c) for s in Id for c in Id)

    def fits(self, first: FirstChunk | None, c: Id) -> bool:
        return (
            first is None
            or first.index > self.base(c)
            or self.is_state(c, first.value, first.index)
        )


COUNTERPARTS = {
    "snapshots_sent": "chunks_sent",
    "senders_elected": "chunk_senders_elected",
    "snapshots_truthful": "last_chunks_truthful",
    "snapshots_end_led": "last_chunks_end_led",
    "sent_values_right": "received_value_right",
}
"""Where the proof for whole snapshots needs the first of these, a chunk needs the second."""

PROOFS = [
    Proof(
        name="any size",
        protocol=SnapshotChunksLemmas,
        of=SnapshotChunksCluster,
        lemmas={
            obligation: (*used, *(COUNTERPARTS[x] for x in used if x in COUNTERPARTS))
            for obligation, used in raft_snapshots.PROOFS[0].lemmas.items()
        },
        instances=[replace(MODELS[0], protocol=SnapshotChunksLemmas, expect=None)],
        slow=True,
    )
]
