"""Bug: a leader that is the only voter steps down for want of a quorum.

**Mistake** Only a message from another voter can renew the leader's time in office.

**Tempting** because with two voters or more, every quorum has such a server.

**Source** Kafka's KRaft, KAFKA-16144 and pull request 15235 (2024),
https://github.com/apache/kafka/pull/15235

**What goes wrong** The voters shrink to one. That server steps down at the end of every period, and
the cluster takes no command until it has elected itself again.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import CheckQuorum
from ballotproof.spec.nodes.raft_members import RaftMembers


class LoneVoterNode(CheckQuorum, RaftMembers):
    """A leader that must hear another voter, even if there is none."""

    def hears_quorum(self) -> bool:
        return super().hears_quorum() and any(s != self.me for s in self.heard & self.voters())
