"""Bug: a node that restarts uses its last ballot again.

**Mistake** The next round is computed from memory, which a restart clears.

**Tempting** because the acceptor's promise is on disk already. But an acceptor repeats its promise
for an equal ballot, and old replies may still arrive.

**Source** L. Lamport, "Paxos Made Simple" (2001), section 2.5. The specification
:mod:`.paxos_ballot_reuse` has the same bug.

**What goes wrong** A leader has a command chosen, and restarts. It wins the same ballot again with
the old promises, which report nothing, and proposes another command for that slot.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..lang.cluster import Cluster
from ..nodes.multi_paxos import Command, Id, MultiPaxos, MultiPaxosCluster

__all__ = ["MODELS"]


class BallotReuseNode(MultiPaxos):
    """A node that counts its attempts in memory."""

    attempts: int = 0

    def start_phase_1(self) -> None:
        self.attempts += 1
        super().start_phase_1()

    def next_round(self) -> int:
        return self.attempts


class BallotReuse(MultiPaxosCluster, Cluster[BallotReuseNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="2 nodes, 1 ballot",
        protocol=BallotReuse,
        sizes={Id: 2, Command: 2},
        constants={"max_ballots": 1, "max_slot": 1},
        properties=["agreement"],
        expect=Violated("agreement"),
        slow=True,
    ),
]
