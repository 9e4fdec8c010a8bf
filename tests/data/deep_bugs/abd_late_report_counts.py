"""A late reply of phase 1 counts towards the quorum of phase 2.

Needs 3 nodes. Breaks linearizable.
"""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.abd import MODELS as KNOWN
from ballotproof.spec.nodes.abd import Abd, AbdCluster, Id, Version


class AbdLateReportCountsNode(Abd):
    """Abd, but for one rule."""

    def on_report(self, sender: Id, version: Version) -> None:
        if self.is_updating:
            self.replies |= {sender}
        else:
            super().on_report(sender, version)


class AbdLateReportCounts(AbdCluster, Cluster[AbdLateReportCountsNode]):
    """The properties of AbdCluster, for these nodes."""


MODELS = [
    replace(model, protocol=AbdLateReportCounts, expect=None)
    for model in KNOWN
    if model.protocol is AbdCluster and not model.slow
]
