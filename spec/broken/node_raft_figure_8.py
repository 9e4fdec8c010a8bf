"""Bug: a leader commits an entry of an earlier term by counting the servers that store it.

**Mistake** The commit rule does not check that the entry is of the leader's own term.

**Tempting** because "stored by a majority" is what *committed* means everywhere else.

**Source** Figure 8 and section 5.4.2 of the Raft paper (2014).

**What goes wrong** The leaders of terms 1 and 2 each append an entry. The first, elected again,
copies its old entry to a quorum and applies it. The second has an entry of a later term, so it is
elected in term 4, and has that entry applied at the same index.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..lang.cluster import Cluster
from ..nodes.raft import Command, Id, Raft, RaftCluster


class Figure8Node(Raft):
    """A server that commits an entry of any term."""

    def may_commit(self, index: int) -> bool:
        return True


class Figure8(RaftCluster, Cluster[Figure8Node]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="3 servers, 4 terms",
        protocol=Figure8,
        sizes={Id: 3, Command: 1},
        constants={"max_term": 4, "max_log": 1},
        properties=["state_machine_safety"],
        expect=Violated("state_machine_safety"),
        slow=True,
    ),
]
