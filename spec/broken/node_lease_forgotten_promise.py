"""Bug: a grantor grants at once after a restart.

**Mistake** A node starts with no promise.

**Tempting** because it remembers none, and the wait delays every start.

**Source** "Leases" (1989), section 2: a server that recovers waits for the longest lease.

**What goes wrong** The nodes grant a lease, one restarts, and it grants another while the first
still runs.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..lang.cluster import Cluster
from ..nodes.lease import Id, Lease, LeaseCluster


class ForgottenPromiseNode(Lease):
    """A node that does not wait after a start."""

    promised_until: int = 0


class ForgottenPromise(LeaseCluster, Cluster[ForgottenPromiseNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="3 nodes, 2 rounds",
        protocol=ForgottenPromise,
        sizes={Id: 3},
        constants={"max_rounds": 2, "ticks_ms": frozenset({1200}), "max_time_ms": 0},
        properties=["one_holder"],
        expect=Violated("one_holder"),
        slow=True,
    ),
]
