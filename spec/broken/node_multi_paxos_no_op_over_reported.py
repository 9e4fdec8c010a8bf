"""Bug: a new leader fills a reported slot with a no-op.

**Mistake** A new leader proposes a no-op in each slot that it does not know to be chosen.

**Tempting** because such a slot looks like a gap, and filling the gaps is what lets later slots be
applied.

**Source** The rule that is broken is in L. Lamport, "Paxos Made Simple" (2001), section 3. The
specification :mod:`.multi_paxos_noop_over_reported` has the same bug.

**What goes wrong** The reported command was already chosen and applied. The no-op is then chosen
for the same slot.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..lang.cluster import Cluster
from ..nodes.multi_paxos import Command, Id, MultiPaxos, MultiPaxosCluster

__all__ = ["MODELS"]


class NoOpOverReportedNode(MultiPaxos):
    """A node that trusts only what it has learned."""

    def recovered_command(self, slot: int) -> Command | None:
        return self.chosen[slot].command if slot in self.chosen else None


class NoOpOverReported(MultiPaxosCluster, Cluster[NoOpOverReportedNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="2 nodes, 2 ballots",
        protocol=NoOpOverReported,
        sizes={Id: 2, Command: 1},
        constants={"max_ballots": 2, "max_slot": 1},
        properties=["agreement"],
        expect=Violated("agreement"),
        slow=True,
    ),
]
