"""Bug: a new leader does not complete the change that it has inherited.

**Mistake** Leaving the joint configuration is set off by one event, and a server that does not lead
at that moment never makes up for it. In etcd the event was applying the joint entry. Here it is
appending it.

**Tempting** because the leader that begins a change nearly always lasts until its end.

**Source** etcd, issue 12136 (2020), https://github.com/etcd-io/etcd/issues/12136

**What goes wrong** A leader replicates a joint configuration and restarts. The cluster stays in it
for ever: it needs both majorities, and takes no further change.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import JointConsensus


class NeverLeftNode(JointConsensus):
    """A leader that completes only the changes that it has begun in its own term."""

    def become_leader(self) -> None:
        super().become_leader()
        self.cancel_timer("joint")
