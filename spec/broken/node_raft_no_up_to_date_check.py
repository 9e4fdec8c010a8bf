"""Bug: a server votes for a candidate whose log is behind its own.

**Mistake** The vote does not depend on the logs.

**Tempting** because one vote in each term already gives at most one leader.

**Source** Section 5.4.1 of the Raft paper (2014).

**What goes wrong** A leader commits an entry with one follower. The third server, which lacks it,
is elected in the next term, and commits another entry at the same index.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..lang.cluster import Cluster
from ..nodes.raft import Command, Id, Raft, RaftCluster, RequestVote


class NoUpToDateCheckNode(Raft):
    """A server that takes every log to be up to date."""

    def is_up_to_date(self, m: RequestVote) -> bool:
        return True


class NoUpToDateCheck(RaftCluster, Cluster[NoUpToDateCheckNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="3 servers, 2 terms",
        protocol=NoUpToDateCheck,
        sizes={Id: 3, Command: 1},
        constants={"max_term": 2, "max_log": 1},
        properties=["state_machine_safety"],
        expect=Violated("state_machine_safety", steps=15),
        slow=True,
    ),
]
