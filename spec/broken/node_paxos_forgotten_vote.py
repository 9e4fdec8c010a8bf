"""Bug: an acceptor does not store the proposal that it accepts.

**Mistake** The field ``accepted`` is not durable.

**Tempting** because the promise looks like the acceptor's only obligation.

**Source** "Paxos Made Simple" (2001), section 2.2: an acceptor must remember both, even if it fails
and restarts.

**What goes wrong** A value is chosen. Its acceptors restart, and report no proposal to the next
proposer, which has its own value chosen.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..lang.cluster import Cluster
from ..nodes.paxos import Accept, Id, Paxos, PaxosCluster, Value


class ForgottenVoteNode(Paxos):
    """A node that forgets at a restart what it has accepted."""

    accepted: Accept | None = None


class ForgottenVote(PaxosCluster, Cluster[ForgottenVoteNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="2 nodes, 2 ballots",
        protocol=ForgottenVote,
        sizes={Id: 2, Value: 2},
        constants={"max_ballots": 2},
        properties=["agreement"],
        expect=Violated("agreement", steps=20),
        slow=True,
    ),
]
