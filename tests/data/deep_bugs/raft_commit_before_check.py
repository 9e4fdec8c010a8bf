"""A follower takes the leader's commit index before it checks its log.

Needs 3 nodes. Breaks state_machine_safety.
"""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import MODELS as KNOWN
from ballotproof.spec.nodes.raft import AppendEntries, Id, Raft, RaftCluster


class RaftCommitBeforeCheckNode(Raft):
    """Raft, but for one rule."""

    def on_append_entries(self, sender: Id, m: AppendEntries) -> None:
        self.commit(min(m.leader_commit, len(self.log)))
        super().on_append_entries(sender, m)


class RaftCommitBeforeCheck(RaftCluster, Cluster[RaftCommitBeforeCheckNode]):
    """The properties of RaftCluster, for these nodes."""


MODELS = [
    replace(model, protocol=RaftCommitBeforeCheck, expect=None)
    for model in KNOWN
    if model.protocol is RaftCluster and not model.slow
]
