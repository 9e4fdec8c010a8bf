"""Bug: a leader changes the configuration before a quorum has the present one.

**Mistake** The leader does not check that a quorum has received the current configuration.

**Tempting** because only the latest configuration counts, and each overlaps the one before.

**Source** Constructed for this project, by negating a rule of W. Schultz, S. Zhou, I. Dardik, S.
Tripakis, "Design and Analysis of a Logless Dynamic Reconfiguration Protocol" (OPODIS 2021).

**What goes wrong** The leader makes two changes that nobody hears of. The first configuration and
the last elect a leader each, in one term.
"""

from __future__ import annotations

from ..lang import Model, Violated, any_set
from ..raft.election import Server, Term
from ..raft.logless import Group, Logless, majorities


class NoConfigQuorum(Logless):
    """Changes that do not wait for each other."""

    def config_spread(self, s: Server) -> bool:
        return True


MODELS = [
    Model(
        name="3 servers, 2 terms, 2 changes",
        protocol=NoConfigQuorum,
        sizes={Server: 3, Term: 3},
        quorums={Group: any_set},
        constants={"quorums": majorities(3), "max_version": 2},
        properties=["one_leader_at_a_time"],
        slow=True,
        expect=Violated("one_leader_at_a_time", steps=5),
    ),
]
