"""Bug: a leader goes on in the middle of a snapshot although the follower has lost its beginning.

**Mistake** The leader repeats only the chunk after the last one that was acknowledged.

**Tempting** because a snapshot is large, and an acknowledged chunk seems to be safely delivered.

**Source** LogCabin, issue 174 (2015), https://github.com/logcabin/logcabin/issues/174

**What goes wrong** A follower acknowledges the first chunk and restarts. From then on it gets only
the last chunk, which it cannot use. That lasts until the term changes. In LogCabin the follower
crashed each time. Here it ignores the chunk, and pre-vote keeps it from starting a new term.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import PreVote, SnapshotChunks
from ballotproof.spec.nodes.features.snapshot_chunks import ChunkReply, LastChunk
from ballotproof.spec.nodes.raft import Id


class NeverRewoundNode(PreVote, SnapshotChunks):
    """A leader that never sends an acknowledged chunk again."""

    begun: dict[Id, int] = {}  # the snapshot whose first chunk each follower has acknowledged

    def on_chunk_reply(self, sender: Id, m: ChunkReply) -> None:
        self.begun[sender] = m.index
        super().on_chunk_reply(sender, m)

    def send_append_entries(self, peer: Id) -> None:
        if self.needs_snapshot(peer) and self.begun.get(peer, 0) == self.snapshot.index:
            self.send_last_chunk(peer)
        else:
            super().send_append_entries(peer)

    def on_last_chunk(self, sender: Id, m: LastChunk) -> None:
        """This is no mistake: a follower that has the snapshot repeats its acknowledgement."""
        if m.index <= self.commit_index:
            self.acknowledge(sender, m.index)
        else:
            super().on_last_chunk(sender, m)

    def enter_term(self, term: int) -> None:
        super().enter_term(term)
        self.begun = {}
