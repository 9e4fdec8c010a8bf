"""Bug: the answers of learners keep a leader in office.

**Mistake** The leader counts every server that has answered, and compares that number with a
majority of the voters.

**Tempting** because it sends to learners as it does to voters, and keeps them in the same table.

**Source** hashicorp/raft, pull request 308 (2019), https://github.com/hashicorp/raft/pull/308

**What goes wrong** A leader hears a learner but no other voter. It can commit nothing, and still
never steps down.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import CheckQuorum
from ballotproof.spec.nodes.raft_members import RaftMembers


class LearnersCountedNode(CheckQuorum, RaftMembers):
    """A leader that counts whoever answers it."""

    def hears_quorum(self) -> bool:
        return 2 * len(self.heard) > len(self.voters())
