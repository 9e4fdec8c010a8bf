"""A voter compares only the last terms of the logs.

Needs 3 nodes. Breaks state_machine_safety.
"""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import MODELS as KNOWN
from ballotproof.spec.nodes.raft import Raft, RaftCluster, RequestVote


class RaftVoteIgnoresLengthNode(Raft):
    """Raft, but for one rule."""

    def is_up_to_date(self, m: RequestVote) -> bool:
        return m.last_log_term >= self.term_at(len(self.log))


class RaftVoteIgnoresLength(RaftCluster, Cluster[RaftVoteIgnoresLengthNode]):
    """The properties of RaftCluster, for these nodes."""


MODELS = [
    replace(model, protocol=RaftVoteIgnoresLength, expect=None)
    for model in KNOWN
    if model.protocol is RaftCluster and not model.slow
]
