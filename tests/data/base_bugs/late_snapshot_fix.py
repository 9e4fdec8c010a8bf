"""Fixed: a late snapshot takes the state machine back, while the applied index stays.

Tracker: https://github.com/databendlabs/openraft/pull/543

Kind: safety bug.

Failing run before the fix: The leader commits c1 with s2, compacts it, and sends s3 the
snapshot, which is delayed. s3 gets c1 from an earlier AppendEntries, then c2, and applies both.
The snapshot arrives and sets the value to c1 at commit index 2, which violates states_agree.

The fix: A snapshot that does not go beyond the applied entries is acknowledged without being
installed.
"""

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import Id
from ballotproof.spec.nodes.raft_snapshots import MODELS as KNOWN
from ballotproof.spec.nodes.raft_snapshots import (
    InstallSnapshot,
    RaftSnapshots,
    Snapshot,
    SnapshotsCluster,
)


class LateSnapshotNode(RaftSnapshots):
    def is_news(self, snapshot: Snapshot) -> bool:
        return snapshot.index > self.snapshot.index

    def restore(self) -> None:
        applied = self.commit_index
        super().restore()
        self.commit_index = max(applied, self.commit_index)

    def on_install_snapshot(self, sender: Id, m: InstallSnapshot) -> None:
        if m.snapshot.index <= self.commit_index:
            self.on_append_entries(sender, self.heartbeat_at(m.snapshot))
        else:
            super().on_install_snapshot(sender, m)


class LateSnapshot(SnapshotsCluster, Cluster[LateSnapshotNode]): ...


MODELS = [replace(model, protocol=LateSnapshot, expect=None) for model in KNOWN]
