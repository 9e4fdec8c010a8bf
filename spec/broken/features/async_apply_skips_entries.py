"""Bug: when the state machine has finished a range, all committed entries count as applied.

**Mistake** The applied index moves to the commit index, and not to the end of the range. In etcd a
limit on its size made the range the shorter one. Here a commit that comes meanwhile does.

**Tempting** because a range used to reach the commit index every time.

**Source** etcd, pull request 10063 (2018), https://github.com/etcd-io/etcd/pull/10063

**What goes wrong** The task applies the first of two committed entries, and both count as applied.
This state machine never gets the second, and differs from the others from then on.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import AsyncApply
from ballotproof.spec.nodes.raft_snapshots import RaftSnapshots


class SkipsEntriesNode(AsyncApply, RaftSnapshots):
    """A server whose next range begins after the commit index."""

    def finish_applying(self) -> None:
        index = self.applying
        self.applying = 0
        self.apply(index)
        self.commit_index = self.committed_index()
