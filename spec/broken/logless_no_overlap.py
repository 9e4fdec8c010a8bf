"""Bug: a leader moves to a configuration whose quorums need not intersect the present ones.

**Mistake** Any configuration may be the next.

**Tempting** because the leader has made sure that a quorum has its term and its configuration.

**Source** Constructed for this project, by negating a rule of W. Schultz, S. Zhou, I. Dardik, S.
Tripakis, "Design and Analysis of a Logless Dynamic Reconfiguration Protocol" (OPODIS 2021).

**What goes wrong** A quorum of the old configuration and one of the new have nobody in common, and
each has a leader of the same term.
"""

from __future__ import annotations

from ..lang import Model, Violated, any_set
from ..raft.election import Server, Term
from ..raft.logless import Group, Logless, majorities


class NoOverlap(Logless):
    """Changes of any size."""

    def is_near(self, s: Server, new: Group) -> bool:
        return True


MODELS = [
    Model(
        name="3 servers, 1 term, 1 change",
        protocol=NoOverlap,
        sizes={Server: 3, Term: 2},
        quorums={Group: any_set},
        constants={"quorums": majorities(3), "max_version": 1},
        properties=["one_leader_at_a_time"],
        slow=True,
        expect=Violated("one_leader_at_a_time", steps=4),
    ),
]
