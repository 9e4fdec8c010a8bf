"""A proposer takes the proposal that was reported last, not the highest.

Needs 3 nodes. Breaks agreement.
"""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.paxos import MODELS as KNOWN
from ballotproof.spec.nodes.paxos import Id, Paxos, PaxosCluster, Promise


class PaxosLastReportWinsNode(Paxos):
    """Paxos, but for one rule."""

    def on_promise(self, sender: Id, m: Promise) -> None:
        if self.wanted is not None and m.ballot == self.ballot and m.accepted is not None:
            self.highest = m.accepted
        super().on_promise(sender, m)


class PaxosLastReportWins(PaxosCluster, Cluster[PaxosLastReportWinsNode]):
    """The properties of PaxosCluster, for these nodes."""


MODELS = [
    replace(model, protocol=PaxosLastReportWins, expect=None)
    for model in KNOWN
    if model.protocol is PaxosCluster and not model.slow
]
