"""Bug: a server that hears its leader says yes to a pre-vote.

**Mistake** A poll is answered by terms and logs alone.

**Tempting** because that cures :mod:`.churn_partial_partition`, as the second model shows: a server
that reaches no quorum disturbs nobody.

**Source** H. Howard and I. Abraham, "Raft does not Guarantee Liveness in the face of Network
Faults" (2020).

**What goes wrong** Safety holds, but progress fails. Two of three servers cannot reach each other,
but each forms a quorum with the third. They depose each other in turn.
"""

from __future__ import annotations

from ..lang import Holds, Model, Violated
from ..raft.election import Server, Term
from ..raft.partition import CHAIN, OUTPOST, Partitioned


class NoStickiness(Partitioned):
    """Pre-votes, and no loyalty."""

    def is_loyal(self, r: Server) -> bool:
        return False


MODELS = [
    Model(
        name="3 servers in a chain",
        protocol=NoStickiness,
        sizes={Server: 3, Term: 4},
        constants={"links": CHAIN},
        properties=["leader_stays"],
        expect=Violated("leader_stays", steps=4),
    ),
    Model(
        name="5 servers, one nearly cut off",
        protocol=NoStickiness,
        sizes={Server: 5, Term: 6},
        constants={"links": OUTPOST},
        expect=Holds(states=16, depth=2),
    ),
]
