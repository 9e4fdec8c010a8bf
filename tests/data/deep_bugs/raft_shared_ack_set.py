"""An acknowledgement of any uncommitted entry counts for all of them.

Needs 5 nodes. Breaks state_machine_safety.
"""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import MODELS as KNOWN
from ballotproof.spec.nodes.raft import Id, Raft, RaftCluster


class RaftSharedAckSetNode(Raft):
    """Raft, but for one rule."""

    def advance_commit(self, index: int) -> None:
        acked = frozenset(s for s in Id if s == self.me or self.match_index[s] > self.commit_index)
        highest = max(self.match_index[s] for s in Id)
        if self.is_commit_quorum(acked) and self.may_commit(highest):
            self.commit(highest)


class RaftSharedAckSet(RaftCluster, Cluster[RaftSharedAckSetNode]):
    """The properties of RaftCluster, for these nodes."""


MODELS = [
    replace(model, protocol=RaftSharedAckSet, expect=None)
    for model in KNOWN
    if model.protocol is RaftCluster and not model.slow
]
