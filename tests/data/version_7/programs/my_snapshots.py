"""RaftSnapshots, with another on_start."""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft_snapshots import MODELS as KNOWN
from ballotproof.spec.nodes.raft_snapshots import RaftSnapshots, SnapshotsCluster


class MySnapshotsNode(RaftSnapshots):
    """RaftSnapshots, but for one rule."""

    def on_start(self) -> None:
        super().on_start()


class MySnapshots(SnapshotsCluster, Cluster[MySnapshotsNode]):
    """The properties of SnapshotsCluster, for these nodes."""


MODELS = [
    replace(model, protocol=MySnapshots, expect=None)
    for model in KNOWN
    if model.protocol is SnapshotsCluster and not model.slow
]
