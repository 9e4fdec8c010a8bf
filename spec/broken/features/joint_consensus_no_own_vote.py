"""Bug: a candidate that is only among the old voters does not count its own vote.

**Mistake** In a joint configuration, a server's vote for itself depends on the new set alone.

**Tempting** because the new configuration says plainly that this server does not vote.

**Source** ScyllaDB, issue 10618 (2022), https://github.com/scylladb/scylladb/issues/10618

**What goes wrong** The only voter appends a change that replaces it, and loses the lead before the
change has reached anybody. Every quorum needs its vote, and no other log is as new as its own. So
nobody is ever elected.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import JointConsensus
from ballotproof.spec.nodes.raft import Id


class NoOwnVoteNode(JointConsensus):
    """A candidate that votes for itself only if it is one of the new voters."""

    def on_vote(self, sender: Id) -> None:
        if sender != self.me or self.me in self.voters():
            super().on_vote(sender)
