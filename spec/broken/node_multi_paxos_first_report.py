"""Bug: a candidate keeps the first proposal that is reported for a slot.

**Mistake** A later promise does not replace a reported proposal by one of a higher ballot.

**Tempting** because the oldest proposal has had the most time to be chosen. Two ballots do not show
the bug.

**Source** The rule that is broken is P2c of L. Lamport, "Paxos Made Simple" (2001), section 2.2.
The specification :mod:`.paxos_lowest_reported_ballot` has the same bug.

**What goes wrong** The third leader hears of two proposals for a slot. It repeats the older,
although the newer was chosen.
"""

from __future__ import annotations

from ..lang import Model, Violated, constraint
from ..lang.cluster import Cluster
from ..nodes.multi_paxos import Command, Id, MultiPaxos, MultiPaxosCluster, Proposal

__all__ = ["MODELS"]


class FirstReportNode(MultiPaxos):
    """A node that does not compare reports."""

    def outranks(self, proposal: Proposal, other: Proposal) -> bool:
        return False


class Guided(MultiPaxosCluster):
    """Only a few kinds of run, so that a complete search soon finds the failing one."""

    restart = None  # type: ignore[assignment]  # the bug needs no crash

    @constraint
    def two_rivals(self) -> bool:
        """The last node never stands, and only the first stands twice."""
        return all(
            self.nodes[n].round <= (2 if n == Id.first() else 0 if n == max(Id) else 1) for n in Id
        )


class FirstReport(Guided, Cluster[FirstReportNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="3 nodes, 3 ballots, guided",
        protocol=FirstReport,
        sizes={Id: 3, Command: 2},
        constants={"max_ballots": 3, "max_slot": 1},
        properties=["agreement"],
        expect=Violated("agreement"),
        slow=True,
    ),
]
