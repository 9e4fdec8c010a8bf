"""Bug: a heartbeat does not show a leader that a batch or its acknowledgement was lost.

**Mistake** A heartbeat says nothing about the entries in flight. Only a further batch finds a loss.

**Tempting** because a heartbeat is only there to keep followers from standing, and under load the
next batch is never far away.

**Source** etcd-io/raft, commit 736ca39 (2015),
https://github.com/etcd-io/raft/commit/736ca39c4464fec0264acdd2a21ad78f31b5dca1

**What goes wrong** The acknowledgements of an entry are lost, and it stays uncommitted until a
client sends another. etcd had no window then. Here a full one makes the stall last the whole term.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import Pipelining
from ballotproof.spec.nodes.features.pipelining import Batch
from ballotproof.spec.nodes.raft import AppendEntries, Id


class NoRetryNode(Pipelining):
    """A leader whose heartbeats name only what a follower has acknowledged."""

    def send_entries(self, peer: Id, m: AppendEntries) -> None:
        if self.is_probing(peer) or self.sent_index.get(peer, 0) < self.window_end(peer):
            super().send_entries(peer, m)
        else:
            header = AppendEntries(m.term, m.prev_log_index, m.prev_log_term, None, m.leader_commit)
            self.send(peer, Batch(header, ()))
