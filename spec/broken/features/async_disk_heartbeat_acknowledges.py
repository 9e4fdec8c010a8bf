"""Bug: the reply to a heartbeat acknowledges entries that are still being written.

**Mistake** A follower waits for its disk only if the message has entries. It answers a heartbeat by
its log in memory.

**Tempting** because a heartbeat has nothing to write.

**Source** C5, issue 263 (2014), https://github.com/cloud-software-foundation/c5/issues/263

**What goes wrong** A leader sends an entry, and then a heartbeat that follows it. The reply to the
heartbeat makes the leader count the follower for the entry, which is not on its disk.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import AsyncDisk, Pipelining
from ballotproof.spec.nodes.raft import AppendEntries, Entry, Id


class HeartbeatAcknowledgesNode(AsyncDisk, Pipelining):
    """A server that does not wait for its disk before it answers a heartbeat."""

    is_heartbeat: bool = False  # the message that is being handled

    def on_batch(self, sender: Id, m: AppendEntries, entries: tuple[Entry, ...]) -> None:
        self.is_heartbeat = len(entries) == 0
        super().on_batch(sender, m, entries)
        self.is_heartbeat = False

    def stored_index(self) -> int:
        return len(self.log) if self.is_heartbeat else super().stored_index()
