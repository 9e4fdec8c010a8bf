"""A leader takes a successful reply from an earlier term.

Needs 3 nodes. Breaks state_machine_safety.

Source: J. Gjengset, "Students' Guide to Raft" (2016), "Term confusion".
"""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import MODELS as KNOWN
from ballotproof.spec.nodes.raft import AppendReply, Id, Message, Raft, RaftCluster


class RaftOldTermReplyNode(Raft):
    """Raft, but for one rule."""

    def on_message(self, sender: Id, message: Message) -> None:
        if isinstance(message, AppendReply) and message.term < self.current_term:
            if message.success and message.index <= len(self.log):
                self.on_append_reply(sender, message)
        else:
            super().on_message(sender, message)


class RaftOldTermReply(RaftCluster, Cluster[RaftOldTermReplyNode]):
    """The properties of RaftCluster, for these nodes."""


MODELS = [
    replace(model, protocol=RaftOldTermReply, expect=None)
    for model in KNOWN
    if model.protocol is RaftCluster and not model.slow
]
