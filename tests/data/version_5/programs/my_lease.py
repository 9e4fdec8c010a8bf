"""Lease, with another on_request."""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.lease import MODELS as KNOWN
from ballotproof.spec.nodes.lease import Acquire, Ask, LEASE_MS, Lease, LeaseCluster


class MyLeaseNode(Lease):
    """Lease, but for one rule."""

    def on_request(self, request: Acquire) -> None:
        """The lease counts from before it is asked for, so it ends before any promise does."""
        self.round += 1
        self.expires = self.now + LEASE_MS
        self.grants = frozenset()
        self.broadcast(Ask(self.round))


class MyLease(LeaseCluster, Cluster[MyLeaseNode]):
    """The properties of LeaseCluster, for these nodes."""


MODELS = [
    replace(model, protocol=MyLease, expect=None)
    for model in KNOWN
    if model.protocol is LeaseCluster and not model.slow
]
