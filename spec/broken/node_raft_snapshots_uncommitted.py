"""Bug: a snapshot is taken of the whole log.

**Mistake** A server compacts all its entries, including those that are not committed.

**Tempting** because a snapshot looks as good as the log that it replaces. But the state machine has
not seen those entries yet.

**Source** Constructed for this project, by negating section 5.1 of Ongaro's thesis (2014). The
specification :mod:`.raft_snapshot_uncommitted` has the same bug.

**What goes wrong** A follower compacts an entry before it learns that the entry is committed. It
then applies the placeholder, and its state machine misses the command.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..lang.cluster import Cluster
from ..nodes.raft import Command, Id
from ..nodes.raft_snapshots import RaftSnapshots, Snapshot, SnapshotsCluster

__all__ = ["MODELS"]


class UncommittedNode(RaftSnapshots):
    """A server that compacts up to the end of its log."""

    def take_snapshot(self) -> None:
        index = len(self.log)
        if index > self.snapshot.index:
            self.compact(Snapshot(index, self.placeholder_at(index), self.value), ())


class Uncommitted(SnapshotsCluster, Cluster[UncommittedNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="2 servers, 1 term",
        protocol=Uncommitted,
        sizes={Id: 2, Command: 1},
        constants={"max_term": 1, "max_log": 1},
        properties=["state_machine_safety"],
        expect=Violated("state_machine_safety"),
        slow=True,
    ),
]
