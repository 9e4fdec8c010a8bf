"""Bug: a server does not store its vote.

**Mistake** The field ``voted_for`` is not durable.

**Tempting** because the term is stored, and a vote matters only during one election.

**Source** Figure 2 of the Raft paper (2014) lists votedFor as persistent state.

**What goes wrong** A server votes for one candidate, restarts, and votes for another in the same
term. Both are elected.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..lang.cluster import Cluster
from ..nodes.raft import Command, Id, Raft, RaftCluster


class VoteNotDurableNode(Raft):
    """A server that forgets its vote at a restart."""

    voted_for: Id | None = None


class VoteNotDurable(RaftCluster, Cluster[VoteNotDurableNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="3 servers, 1 term",
        protocol=VoteNotDurable,
        sizes={Id: 3, Command: 1},
        constants={"max_term": 1, "max_log": 0},
        properties=["election_safety"],
        expect=Violated("election_safety", steps=10),
        slow=True,
    ),
]
