"""Bug: a leader checks one commit index, and answers a read with another that lags behind.

**Mistake** The check for an entry of the leader's own term uses the latest commit index. The answer
uses a copy that is brought up to date later. In TiKV that was the storage's copy. Here it is the
count of the applied entries.

**Tempting** because both go by the name of commit index, and they are nearly always equal.

**Source** TiKV, pull request 9239 (2020), https://github.com/tikv/tikv/pull/9239

**What goes wrong** A leader commits a write and answers its client. The next leader commits an
entry of its own, but has not applied that write yet. It gives out an index from before the write,
and a read returns the value that was overwritten.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import AsyncApply, ReadIndex


class LaggingIndexNode(AsyncApply, ReadIndex):
    """A leader whose read index is the one that its state machine has reached."""

    def read_index(self) -> int:
        return self.commit_index
