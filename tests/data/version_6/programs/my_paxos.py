"""Paxos, with another on_request."""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.paxos import MODELS as KNOWN
from ballotproof.spec.nodes.paxos import Paxos, PaxosCluster, Prepare, Propose


class MyPaxosNode(Paxos):
    """Paxos, but for one rule."""

    def on_request(self, request: Propose) -> None:
        """Phase 1a. Ask the acceptors to join a new ballot."""
        self.round += 1
        self.wanted = request.value
        self.highest = None
        self.proposed = None
        self.replies = frozenset()
        self.broadcast(Prepare(self.ballot))


class MyPaxos(PaxosCluster, Cluster[MyPaxosNode]):
    """The properties of PaxosCluster, for these nodes."""


MODELS = [
    replace(model, protocol=MyPaxos, expect=None)
    for model in KNOWN
    if model.protocol is PaxosCluster and not model.slow
]
