"""Fixed: index 0 always has a known term, so an empty follower never gets the snapshot.

Tracker: https://github.com/lerna-stack/akka-entity-replication/issues/105 (fixed by pull/110)

Kind: safety bug.

Failing run before the fix: The leader commits c1 with s2 and compacts it, while s3 has received
nothing. It finds a term for the previous index 0, so it sends s3 an AppendEntries with what now
stands first in its log. s3 applies that in place of c1, which violates state_machine_safety.

Note: The real leader sent the entries that compaction had left; this one sends the placeholder.

The fix: Index 0 has the initial term only for as long as nothing is compacted.
"""

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import Id
from ballotproof.spec.nodes.raft_snapshots import MODELS as KNOWN
from ballotproof.spec.nodes.raft_snapshots import RaftSnapshots, SnapshotsCluster


class IndexZeroNode(RaftSnapshots):
    def known_term(self, index: int) -> int | None:
        if index == 0 and self.snapshot.index == 0:
            return 0
        if index < self.snapshot.index:
            return None
        return self.term_at(index)

    def needs_snapshot(self, peer: Id) -> bool:
        return self.known_term(self.next_index[peer] - 1) is None


class IndexZero(SnapshotsCluster, Cluster[IndexZeroNode]): ...


MODELS = [replace(model, protocol=IndexZero, expect=None) for model in KNOWN]
