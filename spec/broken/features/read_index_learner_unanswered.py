"""Bug: a leader that is the only voter does not answer a learner's request for a read index.

**Mistake** A leader that is a quorum by itself takes a short cut, which treats every read as one of
its own. So it sends no answer to the server that has asked.

**Tempting** because a cluster with one voter seems to be a cluster with one server.

**Source** etcd, issue 10589 (2019), https://github.com/etcd-io/etcd/issues/10589

**What goes wrong** The voters shrink to one. Every read at a learner then waits for ever.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import ReadIndex
from ballotproof.spec.nodes.raft import Id
from ballotproof.spec.nodes.raft_members import RaftMembers


class LearnerUnansweredNode(ReadIndex, RaftMembers):
    """A leader that answers only its own reads while it is the only voter."""

    def on_ask_index(self, reader: Id, number: int) -> None:
        if reader == self.me or not self.is_confirmed(frozenset({self.me})):
            super().on_ask_index(reader, number)
