"""Bug: a follower stores a snapshot without loading it.

**Mistake** The commit index moves to the end of the snapshot, but the state machine keeps its old
state.

**Tempting** because the log and the indices are right, and a server that takes its own snapshot has
nothing to load.

**Source** Constructed for this project, by negating rule 8 in Figure 13 of the Raft paper (2014).

**What goes wrong** The follower's state machine misses the commands in the snapshot. All logs still
agree, so only a property of the state machine shows it.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..lang.cluster import Cluster
from ..nodes.raft import Command, Id
from ..nodes.raft_snapshots import RaftSnapshots, SnapshotsCluster

__all__ = ["MODELS"]


class NotLoadedNode(RaftSnapshots):
    """A server that only skips the entries of a snapshot."""

    def restore(self) -> None:
        self.commit_index = self.snapshot.index


class NotLoaded(SnapshotsCluster, Cluster[NotLoadedNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="3 servers, 1 term",
        protocol=NotLoaded,
        sizes={Id: 3, Command: 1},
        constants={"max_term": 1, "max_log": 1},
        properties=["states_agree"],
        expect=Violated("states_agree"),
        slow=True,
    ),
]
