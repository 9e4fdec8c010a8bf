"""A leader counts the replies for its last entry, not their senders.

Needs 5 nodes. Breaks state_machine_safety.
"""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import MODELS as KNOWN
from ballotproof.spec.nodes.raft import AppendReply, Command, Id, Raft, RaftCluster, Role


class RaftDuplicateAcksNode(Raft):
    """Raft, but for one rule."""

    copies: int = 0

    def enter_term(self, term: int) -> None:
        super().enter_term(term)
        self.copies = 0

    def append(self, command: Command | None) -> None:
        self.copies = 1
        super().append(command)

    def on_append_reply(self, sender: Id, m: AppendReply) -> None:
        super().on_append_reply(sender, m)
        if self.role == Role.LEADER and m.success and m.index == len(self.log):
            if m.index > self.commit_index and self.may_commit(m.index):
                self.copies += 1
                if 2 * self.copies > len(Id):
                    self.commit(m.index)


class RaftDuplicateAcks(RaftCluster, Cluster[RaftDuplicateAcksNode]):
    """The properties of RaftCluster, for these nodes."""


MODELS = [
    replace(model, protocol=RaftDuplicateAcks, expect=None)
    for model in KNOWN
    if model.protocol is RaftCluster and not model.slow
]
