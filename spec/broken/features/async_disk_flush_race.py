"""Bug: a write that a truncation has overtaken counts for the entries that came after it.

**Mistake** When a write ends, the server looks for a truncation by asking whether the log is now
shorter than the write. It is not, if new entries have taken the places of the deleted ones.

**Tempting** because a truncation does shorten the log, and the check had cured an earlier bug.

**Source** Redpanda, pull request 16105 (2024), https://github.com/redpanda-data/redpanda/pull/16105

**What goes wrong** While a follower writes an entry, the next leader replaces it. The write ends,
and the follower acknowledges the new entry, which is not on its disk.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import AsyncDisk


class FlushRaceNode(AsyncDisk):
    """A server that believes a finished write unless its log is shorter."""

    flushing: int = 0  # the length of the log when the running write began
    flushed: int = 0  # the server takes the entries up to here for stored

    def begin_write(self) -> None:
        if self.flushing == 0:
            super().begin_write()
            self.flushing = self.writing

    def finish_write(self) -> None:
        if self.flushing <= len(self.log):
            self.flushed = self.flushing
        self.flushing = 0
        super().finish_write()

    def truncate_disk(self, index: int) -> None:
        super().truncate_disk(index)
        self.flushed = min(self.flushed, index)

    def stored_index(self) -> int:
        return max(self.flushed, len(self.disk))
