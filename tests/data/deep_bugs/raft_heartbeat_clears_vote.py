"""Becoming a follower clears the vote, even within a term.

Needs 3 nodes. Breaks election_safety.
"""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import MODELS as KNOWN
from ballotproof.spec.nodes.raft import AppendEntries, Id, Raft, RaftCluster


class RaftHeartbeatClearsVoteNode(Raft):
    """Raft, but for one rule."""

    def on_append_entries(self, sender: Id, m: AppendEntries) -> None:
        self.voted_for = None
        super().on_append_entries(sender, m)


class RaftHeartbeatClearsVote(RaftCluster, Cluster[RaftHeartbeatClearsVoteNode]):
    """The properties of RaftCluster, for these nodes."""


MODELS = [
    replace(model, protocol=RaftHeartbeatClearsVote, expect=None)
    for model in KNOWN
    if model.protocol is RaftCluster and not model.slow
]
