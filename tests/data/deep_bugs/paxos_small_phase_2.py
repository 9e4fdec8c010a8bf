"""Phase 2 takes two acceptors, as in Flexible Paxos, but phase 1 still takes a majority.

Needs 5 nodes. Breaks agreement.

Source: violates the condition of Howard, Malkhi and Spiegelman, "Flexible Paxos" (2016).
"""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.paxos import MODELS as KNOWN
from ballotproof.spec.nodes.paxos import Id, Paxos, PaxosCluster


class PaxosSmallPhase2Node(Paxos):
    """Paxos, but for one rule."""

    def is_phase_2_quorum(self, nodes: frozenset[Id]) -> bool:
        return len(nodes) >= 2


class PaxosSmallPhase2(PaxosCluster, Cluster[PaxosSmallPhase2Node]):
    """The properties of PaxosCluster, for these nodes."""


MODELS = [
    replace(model, protocol=PaxosSmallPhase2, expect=None)
    for model in KNOWN
    if model.protocol is PaxosCluster and not model.slow
]
