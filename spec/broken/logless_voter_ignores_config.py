"""Bug: a server votes for a candidate with an older configuration.

**Mistake** Voters compare terms, and not configurations.

**Tempting** because Raft compares only logs. There the configuration is in the log.

**Source** Constructed for this project, by negating a rule of W. Schultz, S. Zhou, I. Dardik, S.
Tripakis, "Design and Analysis of a Logless Dynamic Reconfiguration Protocol" (OPODIS 2021).

**What goes wrong** A server that has missed two changes is elected by the first configuration,
which should be out of use.
"""

from __future__ import annotations

from ..lang import Model, Violated, any_set
from ..raft.election import Server, Term
from ..raft.logless import Group, Logless, majorities


class VoterIgnoresConfig(Logless):
    """Elections in which any configuration will do."""

    def supports(self, r: Server, s: Server) -> bool:
        return True


MODELS = [
    Model(
        name="3 servers, 2 terms, 2 changes",
        protocol=VoterIgnoresConfig,
        sizes={Server: 3, Term: 3},
        quorums={Group: any_set},
        constants={"quorums": majorities(3), "max_version": 2},
        properties=["one_leader_at_a_time"],
        slow=True,
        expect=Violated("one_leader_at_a_time", steps=7),
    ),
]
