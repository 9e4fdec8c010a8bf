"""Bug: a follower puts a snapshot together from the chunks of two different ones.

**Mistake** A chunk continues whatever transfer is under way. Nobody asks which snapshot it is from.

**Tempting** because a leader sends one snapshot at a time, and its chunks in order.

**Source** openraft, commit 933e0b32 (2021),
https://github.com/databendlabs/openraft/commit/933e0b32822784957c5629f7d0ed3257b281f011

**What goes wrong** The last chunk of a snapshot is delayed. The leader compacts again and sends the
first chunk of the next. The follower joins the two, and has the later state at the earlier index.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import SnapshotChunks
from ballotproof.spec.nodes.features.snapshot_chunks import FirstChunk, LastChunk


class MixedChunksNode(SnapshotChunks):
    """A server that takes any last chunk for the end of its transfer."""

    def continues(self, first: FirstChunk, last: LastChunk) -> bool:
        return True
