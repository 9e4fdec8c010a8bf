"""Bug: a leader changes the configuration without regard to the log.

**Mistake** What is committed need not be on a quorum of the present configuration.

**Tempting** because the protocol is designed to reconfigure without waiting for the log.

**Source** Constructed for this project, by negating a rule of W. Schultz, S. Zhou, I. Dardik, S.
Tripakis, "Design and Analysis of a Logless Dynamic Reconfiguration Protocol" (OPODIS 2021).

**What goes wrong** A leader commits an entry alone, and adds two servers. They elect one of
themselves, with an empty log.
"""

from __future__ import annotations

from ..lang import Model, Violated, any_set
from ..raft.election import Server, Term
from ..raft.logless import Group, LoglessWithLog, majorities


class NoOplogCommitment(LoglessWithLog):
    """Changes that do not hand the log on."""

    def log_spread(self, s: Server) -> bool:
        return True


MODELS = [
    Model(
        name="3 servers, 2 terms, 2 changes, log 1",
        protocol=NoOplogCommitment,
        sizes={Server: 3, Term: 3},
        quorums={Group: any_set},
        constants={"quorums": majorities(3), "max_version": 2, "max_log": 1},
        properties=["leader_completeness"],
        slow=True,
        expect=Violated("leader_completeness", steps=9),
    ),
]
