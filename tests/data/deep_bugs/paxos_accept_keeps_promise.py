"""Accepting a proposal does not raise the promise.

Needs 3 nodes. Breaks agreement.

Source: a known misreading of Lamport, "Paxos Made Simple" (2001).
"""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.paxos import MODELS as KNOWN
from ballotproof.spec.nodes.paxos import Accept, Accepted, Id, Paxos, PaxosCluster


class PaxosAcceptKeepsPromiseNode(Paxos):
    """Paxos, but for one rule."""

    def on_accept(self, sender: Id, m: Accept) -> None:
        if self.promised is None or m.ballot >= self.promised:
            self.accepted = m
            self.send(sender, Accepted(m.ballot))


class PaxosAcceptKeepsPromise(PaxosCluster, Cluster[PaxosAcceptKeepsPromiseNode]):
    """The properties of PaxosCluster, for these nodes."""


MODELS = [
    replace(model, protocol=PaxosAcceptKeepsPromise, expect=None)
    for model in KNOWN
    if model.protocol is PaxosCluster and not model.slow
]
