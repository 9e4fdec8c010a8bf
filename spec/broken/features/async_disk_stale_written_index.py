"""Bug: a follower's written index stays where it was when a leader replaces written entries.

**Mistake** Only the end of a write changes the written index. A truncation does not lower it.

**Tempting** because the disk reports that index, and the next report puts it right.

**Source** rabbitmq/ra, commit 39490978 (2026),
https://github.com/rabbitmq/ra/commit/394909789eb74f83729ac447594da48d3a8cde42

**What goes wrong** A follower has written an entry, and the next leader replaces it. The follower
acknowledges the new entry at once. The leader commits it, although a crash can still erase it.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import AsyncDisk


class StaleWrittenIndexNode(AsyncDisk):
    """A server that counts deleted entries as stored until its next write ends."""

    written: int = 0  # the length of the disk after the latest write

    def on_start(self) -> None:
        self.written = len(self.disk)
        super().on_start()

    def finish_write(self) -> None:
        super().finish_write()
        self.written = len(self.disk)

    def stored_index(self) -> int:
        return max(self.written, len(self.disk))
