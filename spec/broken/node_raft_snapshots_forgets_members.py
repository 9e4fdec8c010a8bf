"""Bug: compaction forgets the configuration.

**Mistake** A snapshot has the state machine's state and the last term, but not the voters.

**Tempting** because a configuration is an entry like any other, and each feature is correct alone.

**Source** Constructed for this project, by negating section 7 of the Raft paper (2014).
:mod:`.raft_snapshot_stale_config` has a related bug.

**What goes wrong** Two of three servers are removed, and the third commits entries alone. The two
compact their logs, believe themselves voters again, and elect a leader that lacks those entries.
"""

# Type checkers take each node for a `Raft`, since that is the first base's.
# mypy: disable-error-code="attr-defined"
# pyright: reportAttributeAccessIssue=false

from __future__ import annotations

from ..lang import Const, Model, Violated, constraint
from ..lang.cluster import Cluster
from ..nodes.raft import Command, Entry, Id, Submit
from ..nodes.raft_members import AddServer, RemoveServer
from ..nodes.raft_members_snapshots import MembersSnapshotsCluster, RaftMembersSnapshots

__all__ = ["MODELS"]


class ForgetsMembersNode(RaftMembersSnapshots):
    """A server whose snapshots have no configuration."""

    def placeholder_at(self, index: int) -> Entry:
        return Entry(self.term_at(index), None)


class Guided(MembersSnapshotsCluster):
    """Only a few kinds of run, so that a complete search soon finds the failing one."""

    first = Const[Id]()  # the first leader
    second = Const[Id]()
    restart = None  # type: ignore[assignment]  # the bug needs no crash

    def requests(self, node: Id) -> frozenset[Submit | AddServer | RemoveServer]:
        if node == self.first:
            return frozenset(RemoveServer(s) for s in Id if s != node)
        return frozenset(Submit(c) for c in Command)

    @constraint
    def isolated(self) -> bool:
        """Each of the two leads one term. The third server hears nothing in the first term."""
        first, second = self.nodes[self.first], self.nodes[self.second]
        return (
            first.current_term <= 1
            and (second.voted_for != self.second or second.current_term == 2)
            and all(self.nodes[s].voted_for != s for s in Id if s not in (self.first, self.second))
            and first.snapshot.index == 0
            and second.snapshot.index in (0, 2)
            and all(
                self.nodes[s].current_term != 1 for s in Id if s not in (self.first, self.second)
            )
        )


class ForgetsMembers(Guided, Cluster[ForgetsMembersNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="3 servers, 2 terms, guided",
        protocol=ForgetsMembers,
        sizes={Id: 3, Command: 1},
        constants={"max_term": 2, "max_log": 3, "first": 1, "second": 2},
        properties=["state_machine_safety"],
        expect=Violated("state_machine_safety"),
        slow=True,
    ),
]
