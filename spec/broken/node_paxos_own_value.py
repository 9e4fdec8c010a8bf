"""Bug: a proposer ignores the proposals that the promises report.

**Mistake** Phase 2 always proposes the client's value.

**Tempting** because the proposer has won phase 1, and its client asked for that value.

**Source** "Paxos Made Simple" (2001), section 2.2, requirement P2c.

**What goes wrong** A value is chosen in one ballot, and another in the next.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..lang.cluster import Cluster
from ..nodes.paxos import Id, Paxos, PaxosCluster, Value


class OwnValueNode(Paxos):
    """A node that always proposes its client's value."""

    def propose(self, value: Value) -> None:
        super().propose(value if self.wanted is None else self.wanted)


class OwnValue(PaxosCluster, Cluster[OwnValueNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="2 nodes, 2 ballots",
        protocol=OwnValue,
        sizes={Id: 2, Value: 2},
        constants={"max_ballots": 2},
        properties=["agreement"],
        expect=Violated("agreement", steps=18),
        slow=True,
    ),
]
