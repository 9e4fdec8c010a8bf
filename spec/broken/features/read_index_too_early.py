"""Bug: a new leader serves a read before it has committed an entry of its own term.

**Mistake** The leader gives out its commit index as soon as a quorum confirms that it leads.

**Tempting** because a leader has every committed entry. It just does not know yet which they are.

**Source** etcd, issue 7331 (2017), https://github.com/etcd-io/etcd/issues/7331

**What goes wrong** A leader commits a second write and answers its client. A follower that knows
only of the first commit is elected. It answers a read with the value of the first write.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import ReadIndex


class TooEarlyNode(ReadIndex):
    """A leader that trusts its commit index from the moment of its election."""

    def may_serve_read(self) -> bool:
        return True
