"""Bug: an acceptor accepts a proposal below its promise.

**Mistake** Phase 2b does not compare the ballot with the promise.

**Tempting** because the proposer had the promises of a quorum when it sent the proposal.

**Source** "Paxos Made Simple" (2001), section 2.2, requirement P1a.

**What goes wrong** Two proposers both finish phase 1 before anything is accepted, so each proposes
its own value. The acceptors accept both.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..lang.cluster import Cluster
from ..nodes.paxos import Accept, Accepted, Id, Paxos, PaxosCluster, Value


class IgnoredPromiseNode(Paxos):
    """A node that accepts every proposal."""

    def on_accept(self, sender: Id, m: Accept) -> None:
        self.accepted = m
        self.send(sender, Accepted(m.ballot))


class IgnoredPromise(PaxosCluster, Cluster[IgnoredPromiseNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="2 nodes, 2 ballots",
        protocol=IgnoredPromise,
        sizes={Id: 2, Value: 2},
        constants={"max_ballots": 2},
        properties=["agreement"],
        expect=Violated("agreement", steps=18),
        slow=True,
    ),
]
