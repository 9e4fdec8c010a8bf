"""Raft, with another is_up_to_date."""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import MODELS as KNOWN
from ballotproof.spec.nodes.raft import Raft, RaftCluster, RequestVote


class MyRaftNode(Raft):
    """Raft, but for one rule."""

    def is_up_to_date(self, m: RequestVote) -> bool:
        """Section 5.4.1. Such a candidate has every committed entry that this server has."""
        last = len(self.log)
        return (m.last_log_term, m.last_log_index) >= (self.term_at(last), last)


class MyRaft(RaftCluster, Cluster[MyRaftNode]):
    """The properties of RaftCluster, for these nodes."""


MODELS = [
    replace(model, protocol=MyRaft, expect=None)
    for model in KNOWN
    if model.protocol is RaftCluster and not model.slow
]
