"""Bug: configurations are compared by their versions alone.

**Mistake** The term of a configuration is not looked at.

**Tempting** because every change raises the version. But two leaders can each make the next one.

**Source** Constructed for this project, by negating a rule of W. Schultz, S. Zhou, I. Dardik, S.
Tripakis, "Design and Analysis of a Logless Dynamic Reconfiguration Protocol" (OPODIS 2021).

**What goes wrong** Two leaders make different changes of one configuration, and neither outdates
the other. Their quorums do not intersect, and elect a leader each, in one term.
"""

from __future__ import annotations

from ..lang import Model, Violated, any_set
from ..raft.election import Server, Term
from ..raft.logless import Group, Logless, majorities


class OrderByVersion(Logless):
    """Configurations without terms."""

    def is_newer(self, s: Server, r: Server) -> bool:
        return self.version[s] > self.version[r]


MODELS = [
    Model(
        name="4 servers, 3 terms, 1 change",
        protocol=OrderByVersion,
        sizes={Server: 4, Term: 4},
        quorums={Group: any_set},
        constants={"quorums": majorities(4), "max_version": 1},
        properties=["one_leader_at_a_time"],
        slow=True,
        expect=Violated("one_leader_at_a_time", steps=6),
    ),
]
