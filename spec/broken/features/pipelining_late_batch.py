"""Bug: a late batch deletes the entries that a follower has received after it.

**Mistake** The follower cuts its log off at the end of every batch, also if nothing conflicts.

**Tempting** because "keep the prefix, then append the batch" is right while batches come in order.

**Source** akka-raft, issue 66 (2015), https://github.com/ktoso/akka-raft/issues/66

**What goes wrong** A follower acknowledges two entries, and the leader commits them. A late batch
with only the first deletes the second. A leader without it is elected, and replaces it.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import Pipelining
from ballotproof.spec.nodes.raft import Entry


class LateBatchNode(Pipelining):
    """A server whose log ends where the latest batch to arrive does."""

    def store_batch(self, prev: int, entries: tuple[Entry, ...]) -> None:
        super().store_batch(prev, entries)
        self.log = self.log[: prev + len(entries)]
