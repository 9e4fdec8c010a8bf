"""Bug: a snapshot replaces the whole log of its recipient.

**Mistake** A follower that installs a snapshot discards its log, also the entries after the
snapshot.

**Tempting** because a server that needs a snapshot seems to have no log worth keeping. But the
message may be late, and the follower may have acknowledged later entries since.

**Source** Constructed for this project, by negating rule 6 in Figure 13 of the Raft paper (2014).
The specification :mod:`.raft_snapshot_replaces_log` has the same bug.

**What goes wrong** A follower acknowledges an entry, which the leader commits. A late snapshot then
deletes that entry, and the follower helps to elect a leader without it.
"""

# Type checkers take each node for a `Raft`, since that is the first base's.
# mypy: disable-error-code="attr-defined"
# pyright: reportAttributeAccessIssue=false

from __future__ import annotations

from ..lang import Const, Model, Violated, constraint
from ..lang.cluster import Cluster
from ..nodes.raft import Command, Entry, Id
from ..nodes.raft_snapshots import RaftSnapshots, Snapshot, SnapshotsCluster

__all__ = ["MODELS"]


class ReplacesLogNode(RaftSnapshots):
    """A server that keeps nothing after a snapshot."""

    def entries_after(self, snapshot: Snapshot) -> tuple[Entry, ...]:
        return ()


class Guided(SnapshotsCluster):
    """Only a few kinds of run, so that a complete search soon finds the failing one."""

    first = Const[Id]()  # the first leader
    second = Const[Id]()

    @constraint
    def one_snapshot(self) -> bool:
        """Each of the two leads one term. The second has no snapshot, and misses the last entry."""
        first, second = self.nodes[self.first], self.nodes[self.second]
        return (
            first.current_term <= 1
            and (second.voted_for != self.second or second.current_term == 2)
            and all(self.nodes[s].voted_for != s for s in Id if s not in (self.first, self.second))
            and all(self.nodes[s].snapshot.index <= 1 for s in Id)
            and second.snapshot.index == 0
            and (second.current_term == 2 or len(second.log) <= 1)
        )


class ReplacesLog(Guided, Cluster[ReplacesLogNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="3 servers, 2 terms, guided",
        protocol=ReplacesLog,
        sizes={Id: 3, Command: 1},
        constants={"max_term": 2, "max_log": 2, "first": 1, "second": 2},
        properties=["state_machine_safety"],
        expect=Violated("state_machine_safety"),
        slow=True,
    ),
]
