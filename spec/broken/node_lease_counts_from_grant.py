"""Bug: a lease counts from the arrival of its grants.

**Mistake** The proposer starts its clock when a quorum has answered.

**Tempting** because only then does it have the lease.

**Source** "PaxosLease" (2012): the proposer starts its timer before it proposes.

**What goes wrong** A grant is delayed until its promise has ended, and still gives a whole lease.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..lang.cluster import Cluster
from ..nodes.lease import LEASE_MS, Grant, Id, Lease, LeaseCluster


class CountsFromGrantNode(Lease):
    """A node whose lease begins with the last grant."""

    def on_grant(self, sender: Id, m: Grant) -> None:
        if m.round == self.round and self.expires > 0 and sender not in self.grants:
            self.expires = self.now + LEASE_MS
            super().on_grant(sender, m)


class CountsFromGrant(LeaseCluster, Cluster[CountsFromGrantNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="3 nodes, 2 rounds",
        protocol=CountsFromGrant,
        sizes={Id: 3},
        constants={"max_rounds": 2, "ticks_ms": frozenset({1200}), "max_time_ms": 2400},
        properties=["one_holder"],
        expect=Violated("one_holder"),
        slow=True,
    ),
]
