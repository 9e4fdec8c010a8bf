"""A follower acknowledges a heartbeat without comparing the previous term.

Needs 3 nodes. Breaks state_machine_safety.

Source: J. Gjengset, "Students' Guide to Raft" (2016).
"""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import MODELS as KNOWN
from ballotproof.spec.nodes.raft import AppendEntries, Id, Raft, RaftCluster


class RaftUncheckedHeartbeatNode(Raft):
    """Raft, but for one rule."""

    def on_append_entries(self, sender: Id, m: AppendEntries) -> None:
        if m.entry is None:
            index = m.prev_log_index
            m = AppendEntries(m.term, index, self.term_at(index), None, m.leader_commit)
        super().on_append_entries(sender, m)


class RaftUncheckedHeartbeat(RaftCluster, Cluster[RaftUncheckedHeartbeatNode]):
    """The properties of RaftCluster, for these nodes."""


MODELS = [
    replace(model, protocol=RaftUncheckedHeartbeat, expect=None)
    for model in KNOWN
    if model.protocol is RaftCluster and not model.slow
]
