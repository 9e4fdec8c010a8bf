"""Bug: a leader takes commands again as soon as it has told its successor to stand.

**Mistake** A transfer counts as finished when its last message has gone out, and not when the
successor is elected.

**Tempting** because the old leader has nothing left to do by then.

**Source** hashicorp/raft, pull request 581 (2023), https://github.com/hashicorp/raft/pull/581

**What goes wrong** The leader appends a command and copies it to the third server. The successor
stands without that entry, so both refuse it their votes. The cluster is without a leader until an
election timeout has passed.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import Transfer
from ballotproof.spec.nodes.raft import Id


class EarlyWritesNode(Transfer):
    """A leader that ends the pause of its clients before the election."""

    def wake_successor(self, server: Id) -> None:
        super().wake_successor(server)
        if self.has_whole_log(server):
            self.end_transfer()
