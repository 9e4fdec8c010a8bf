"""Bug: a new leader answers under its lease before it has committed an entry of its own term.

**Mistake** The short cut for a leader with a lease lacks a check that the usual way has.

**Tempting** because a lease proves that there is no other leader, which seems to be enough.

**Source** TiKV, pull request 6340 (2019), https://github.com/tikv/tikv/pull/6340

**What goes wrong** A leader commits a second write and answers its client. A follower that knows
only of the first commit is elected and gets a lease. It gives another server a read index that is
too low, and that one answers with the value of the first write.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import LeaseReads
from ballotproof.spec.nodes.features.read_index import ReadAt
from ballotproof.spec.nodes.raft import Id


class LeaseTooEarlyNode(LeaseReads):
    """A leader that needs only a lease to give out its commit index."""

    def on_ask_index(self, reader: Id, number: int) -> None:
        if reader != self.me and self.has_lease():
            self.send(reader, ReadAt(number, self.read_index()))
        else:
            super().on_ask_index(reader, number)
