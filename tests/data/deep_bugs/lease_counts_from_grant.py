"""The lease counts from the last grant, not from the request.

Needs 2 nodes. Breaks one_holder.

Source: violates the order of timers in Trencseni, Gazso and Reinhardt, "PaxosLease" (2012).
"""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.lease import MODELS as KNOWN
from ballotproof.spec.nodes.lease import LEASE_MS, Grant, Id, Lease, LeaseCluster


class LeaseCountsFromGrantNode(Lease):
    """Lease, but for one rule."""

    def on_grant(self, sender: Id, m: Grant) -> None:
        held = self.holds_lease()
        super().on_grant(sender, m)
        if self.holds_lease() and not held:
            self.expires = self.now + LEASE_MS


class LeaseCountsFromGrant(LeaseCluster, Cluster[LeaseCountsFromGrantNode]):
    """The properties of LeaseCluster, for these nodes."""


MODELS = [
    replace(model, protocol=LeaseCountsFromGrant, expect=None)
    for model in KNOWN
    if model.protocol is LeaseCluster and not model.slow
]
