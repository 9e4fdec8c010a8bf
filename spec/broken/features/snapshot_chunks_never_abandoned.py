"""Bug: a follower waits for ever for the rest of a former leader's snapshot.

**Mistake** A transfer that has begun is never given up, and chunks that do not fit it are refused.

**Tempting** because refusing them is what keeps two snapshots from being mixed.

**Source** NebulaGraph, pull request 4019 (2022), https://github.com/vesoft-inc/nebula/pull/4019

**What goes wrong** A leader sends a first chunk and is deposed. The next leader has another
snapshot. The follower refuses it every time, and does not catch up until it restarts.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import SnapshotChunks
from ballotproof.spec.nodes.features.snapshot_chunks import FirstChunk


class NeverAbandonedNode(SnapshotChunks):
    """A server that takes no other snapshot until it has all of the one that it began with."""

    def may_replace_transfer(self, m: FirstChunk) -> bool:
        return self.received is None or self.received.index == m.index

    def abandon_transfer(self) -> None:
        pass
