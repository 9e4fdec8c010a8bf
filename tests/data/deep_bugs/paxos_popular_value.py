"""A proposer prefers a value that most of its promises report to the highest one.

Needs 5 nodes. Breaks agreement.
"""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.paxos import MODELS as KNOWN
from ballotproof.spec.nodes.paxos import Id, Paxos, PaxosCluster, Promise, Propose, Value


class PaxosPopularValueNode(Paxos):
    """Paxos, but for one rule."""

    reported: dict[Id, Value] = {}

    def on_request(self, request: Propose) -> None:
        self.reported = {}
        super().on_request(request)

    def on_promise(self, sender: Id, m: Promise) -> None:
        if self.wanted is not None and m.ballot == self.ballot and m.accepted is not None:
            self.reported[sender] = m.accepted.value
        super().on_promise(sender, m)

    def propose(self, value: Value) -> None:
        for v in Value:
            if 2 * sum(1 for w in self.reported.values() if w == v) > len(self.replies):
                value = v
        self.reported = {}
        super().propose(value)


class PaxosPopularValue(PaxosCluster, Cluster[PaxosPopularValueNode]):
    """The properties of PaxosCluster, for these nodes."""


MODELS = [
    replace(model, protocol=PaxosPopularValue, expect=None)
    for model in KNOWN
    if model.protocol is PaxosCluster and not model.slow
]
