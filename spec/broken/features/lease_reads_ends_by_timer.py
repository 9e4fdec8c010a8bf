"""Bug: a lease lasts until the check of the quorum makes the leader step down.

**Mistake** A leader answers a read without looking at the clock. It relies on a periodic check to
have deposed it if its lease has run out.

**Tempting** because that check uses the same timeout as the followers do, and reads cost nothing.

**Source** SOFAJRaft, pull request 34 (2019), https://github.com/sofastack/sofa-jraft/pull/34

**What goes wrong** A leader is cut off, but passes one more check on earlier answers. Before the
next, the others elect a leader and commit a write. The old one answers with the earlier value.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import CheckQuorum, LeaseReads


class EndsByTimerNode(CheckQuorum, LeaseReads):
    """A server that has a lease for as long as it leads."""

    def has_lease(self) -> bool:
        return not self.has_handed_over
