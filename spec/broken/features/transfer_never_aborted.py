"""Bug: a transfer of leadership that fails is never given up.

**Mistake** The leader refuses commands from the start of a transfer until the next term, with no
limit in time.

**Tempting** because either the successor takes over or some other server seems bound to. But the
followers still hear from the leader, in openraft through the heartbeats that confirm reads.

**Source** openraft, issue 1747 (2026), https://github.com/databendlabs/openraft/issues/1747

**What goes wrong** The successor is cut off. The leader keeps its followers from standing, and
never takes a command again.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import Transfer


class NeverAbortedNode(Transfer):
    """A leader that waits for its successor for ever."""

    def on_timeout(self, timer: str) -> None:
        if timer != "transfer":
            super().on_timeout(timer)
