"""Bug: a snapshot claims entries that the state machine has been given but has not applied.

**Mistake** An entry counts as applied once it is handed to the background task. A snapshot takes
its index from that count, and its state from the state machine.

**Tempting** because the two agree whenever the task is idle, and always did without the task.

**Source** etcd's raftexample, issue 8091 (2017), https://github.com/etcd-io/etcd/issues/8091

**What goes wrong** A server takes a snapshot while the task has a command. It restarts from that
snapshot, and goes on after the command without ever having applied it.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import AsyncApply
from ballotproof.spec.nodes.raft_snapshots import RaftSnapshots, Snapshot


class EarlySnapshotNode(AsyncApply, RaftSnapshots):
    """A server that takes a snapshot without waiting for the background task."""

    def take_snapshot(self) -> None:
        """The entries stay in the log for now, since the task reads them from there."""
        index = self.applying
        if index > self.commit_index:
            self.snapshot = Snapshot(index, self.placeholder_at(index), self.value)
        else:
            super().take_snapshot()
