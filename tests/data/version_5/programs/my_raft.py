"""Raft, with another on_start."""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import MODELS as KNOWN
from ballotproof.spec.nodes.raft import ELECTION_TIMEOUT_MS, Raft, RaftCluster


class MyRaftNode(Raft):
    """Raft, but for one rule."""

    def on_start(self) -> None:
        self.set_timer("timer", ELECTION_TIMEOUT_MS)


class MyRaft(RaftCluster, Cluster[MyRaftNode]):
    """The properties of RaftCluster, for these nodes."""


MODELS = [
    replace(model, protocol=MyRaft, expect=None)
    for model in KNOWN
    if model.protocol is RaftCluster and not model.slow
]
