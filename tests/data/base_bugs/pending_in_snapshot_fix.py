"""Fixed: a snapshot records the latest configuration, although it may be uncommitted.

Tracker: https://github.com/canonical/raft/issues/250 (fixed by pull/354)

Kind: safety bug.

Failing run before the fix: s1 commits entry 1 with s2, appends {s2, s3} only to its own log,
and sends s3 a snapshot of index 1 with those voters. s3 wins term 2 and commits index 2, both
with s2, and then commits {s3} at index 3 alone. s2, for which all three still vote, wins term 3
with s1 and commits another entry at index 3, which violates state_machine_safety.

Note: The tracker says that such a configuration cannot be rolled back. The unsafe run is my
own.

The fix: A server keeps a copy of the last committed configuration, also when it loads a
snapshot, and only that copy goes into a snapshot.
"""

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import Entry, Id
from ballotproof.spec.nodes.raft_members import Configuration
from ballotproof.spec.nodes.raft_members_snapshots import MODELS as KNOWN
from ballotproof.spec.nodes.raft_members_snapshots import (
    MembersSnapshotsCluster,
    RaftMembersSnapshots,
)


class PendingInSnapshotNode(RaftMembersSnapshots):
    committed_voters: frozenset[Id] = frozenset(Id)

    def commit(self, index: int) -> None:
        super().commit(index)
        self.committed_voters = self.voters_at(self.commit_index)

    def restore(self) -> None:
        super().restore()
        self.committed_voters = self.voters_at(self.snapshot.index)

    def placeholder_at(self, index: int) -> Entry:
        return Configuration(self.term_at(index), None, self.committed_voters)


class PendingInSnapshot(MembersSnapshotsCluster, Cluster[PendingInSnapshotNode]): ...


MODELS = [replace(model, protocol=PendingInSnapshot, expect=None) for model in KNOWN]
