"""A candidate that stands again keeps its earlier votes.

Needs 4 nodes. Breaks election_safety.
"""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import MODELS as KNOWN
from ballotproof.spec.nodes.raft import Raft, RaftCluster, Role


class RaftVotesKeptNode(Raft):
    """Raft, but for one rule."""

    def start_election(self) -> None:
        earlier = self.votes
        super().start_election()
        if self.role == Role.CANDIDATE:
            self.votes |= earlier


class RaftVotesKept(RaftCluster, Cluster[RaftVotesKeptNode]):
    """The properties of RaftCluster, for these nodes."""


MODELS = [
    replace(model, protocol=RaftVotesKept, expect=None)
    for model in KNOWN
    if model.protocol is RaftCluster and not model.slow
]
