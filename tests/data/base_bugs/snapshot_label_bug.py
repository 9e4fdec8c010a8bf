"""To retain some entries, a snapshot gets an earlier index than the state that it holds.

Tracker: https://github.com/deventlab/d-engine/issues/418

Kind: safety bug.

Failing run: The leader applies c1 and c2, and takes a snapshot with index 1 and the value c2.
It restarts and loads that snapshot, or a follower installs it. That server has the value c2 at
commit index 1, which violates states_agree.

Note: Here a snapshot covers at least one entry, so that the model with one entry still has
snapshots.
"""

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft_snapshots import MODELS as KNOWN
from ballotproof.spec.nodes.raft_snapshots import RaftSnapshots, Snapshot, SnapshotsCluster

RETAINED = 1  # applied entries that stay in the log


class SnapshotLabelNode(RaftSnapshots):
    def take_snapshot(self) -> None:
        applied = self.commit_index
        index = max(applied - RETAINED, 1)
        if applied > 0 and index > self.snapshot.index:
            snapshot = Snapshot(index, self.placeholder_at(applied), self.value)
            self.compact(snapshot, self.log[index:])


class SnapshotLabel(SnapshotsCluster, Cluster[SnapshotLabelNode]): ...


MODELS = [replace(model, protocol=SnapshotLabel, expect=None) for model in KNOWN]
