"""Bug: plain Raft is relied on to keep a leader while a majority can talk to each other.

**Mistake** There are no pre-votes, and every higher term is followed.

**Tempting** because it is the protocol of the paper, and it tolerates servers that are cut off
altogether.

**Source** H. Howard and I. Abraham, "Raft does not Guarantee Liveness in the face of Network
Faults" (2020), after an outage of etcd at Cloudflare.

**What goes wrong** Safety holds, but progress fails. A server that cannot win reaches one follower,
and raises its term again and again. Each time there is a new election.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..raft.election import Server, Term
from ..raft.partition import OUTPOST, Partitioned


class PlainRaft(Partitioned):
    """Elections with neither rule."""

    def is_loyal(self, r: Server) -> bool:
        return False

    def polls_first(self) -> bool:
        return False


MODELS = [
    Model(
        name="5 servers, one nearly cut off",
        protocol=PlainRaft,
        sizes={Server: 5, Term: 6},
        constants={"links": OUTPOST},
        properties=["leader_stays"],
        slow=True,
        expect=Violated("leader_stays", steps=6),
    ),
]
