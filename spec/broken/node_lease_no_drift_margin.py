"""Bug: a promise lasts only as long as the lease.

**Mistake** The grantor waits for the length of the lease, on its own clock.

**Tempting** because the holder has begun to count earlier.

**Source** "Leases" (1989), section 5: a server's clock that is too fast breaks consistency.

**What goes wrong** A fast grantor's promise ends while the slow holder's lease still runs.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..lang.cluster import Cluster
from ..nodes.lease import LEASE_MS, Ask, Id, Lease, LeaseCluster


class NoDriftMarginNode(Lease):
    """A node that allows for no drift."""

    def on_ask(self, sender: Id, m: Ask) -> None:
        before = self.promised_until
        super().on_ask(sender, m)
        if self.promised_until != before:
            self.promised_until = self.now + LEASE_MS


class NoDriftMargin(LeaseCluster, Cluster[NoDriftMarginNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="3 nodes, 2 rounds",
        protocol=NoDriftMargin,
        sizes={Id: 3},
        constants={"max_rounds": 2, "ticks_ms": frozenset({950}), "max_time_ms": 2850},
        properties=["one_holder"],
        expect=Violated("one_holder"),
        slow=True,
    ),
]
