"""MultiPaxos, with another on_start."""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.multi_paxos import MODELS as KNOWN
from ballotproof.spec.nodes.multi_paxos import ELECTION_TIMEOUT_MS, MultiPaxos, MultiPaxosCluster


class MyLogNode(MultiPaxos):
    """MultiPaxos, but for one rule."""

    def on_start(self) -> None:
        self.set_timer("timer", ELECTION_TIMEOUT_MS)


class MyLog(MultiPaxosCluster, Cluster[MyLogNode]):
    """The properties of MultiPaxosCluster, for these nodes."""


MODELS = [
    replace(model, protocol=MyLog, expect=None)
    for model in KNOWN
    if model.protocol is MultiPaxosCluster and not model.slow
]
