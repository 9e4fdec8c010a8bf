"""Bug: a follower that restarts votes at once, although it has granted a lease.

**Mistake** The promise to vote for nobody is kept in memory, and a restart begins without one.

**Tempting** because a server that has just started knows of no leader to be loyal to.

**Source** TiKV, issue 15035 (2023), https://github.com/tikv/tikv/issues/15035

**What goes wrong** A follower grants a lease, restarts, and votes for the third server. That one
commits a write while the lease lasts, and the old leader answers a read with the earlier value.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import LeaseReads


class ForgottenPromiseNode(LeaseReads):
    """A server that starts free of any promise."""

    promised_until: int = 0
