"""Bug: a leader tells its successor to stand while an entry is still on its way there.

**Mistake** The transfer does not wait for a write that is being replicated.

**Tempting** because a healthy follower needs no catching up, and the entry has already been sent.

**Source** Redpanda, issue 2606 (2021), https://github.com/redpanda-data/redpanda/issues/2606

**What goes wrong** The leader and the third server have an entry that the successor lacks. The
successor's new term deposes the leader, but both refuse it their votes. The cluster is without a
leader until an election timeout has passed.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import Transfer
from ballotproof.spec.nodes.raft import Id


class SuccessorBehindNode(Transfer):
    """A leader whose successor need not have the entries that are still being replicated."""

    def has_whole_log(self, server: Id) -> bool:
        return self.match_index[server] >= self.committed_index()
