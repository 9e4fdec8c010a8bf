"""Abd, with another on_request."""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.abd import MODELS as KNOWN
from ballotproof.spec.nodes.abd import Abd, AbdCluster, Query, Read, Write


class MyAbdNode(Abd):
    """Abd, but for one rule."""

    def on_request(self, request: Read | Write) -> None:
        """Phase 1. Ask a quorum, which includes a replica that has each completed operation."""
        self.finish()
        self.operation += 1
        self.asked = request
        self.broadcast(Query(self.operation))


class MyAbd(AbdCluster, Cluster[MyAbdNode]):
    """The properties of AbdCluster, for these nodes."""


MODELS = [
    replace(model, protocol=MyAbd, expect=None)
    for model in KNOWN
    if model.protocol is AbdCluster and not model.slow
]
