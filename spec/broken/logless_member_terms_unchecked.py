"""Bug: a leader changes the configuration before a quorum is in its term.

**Mistake** The leader does not check that a quorum of the current configuration has reached its
term.

**Tempting** because a quorum has elected it. But that may have been a quorum of an earlier
configuration.

**Source** Constructed for this project, by negating a rule of W. Schultz, S. Zhou, I. Dardik, S.
Tripakis, "Design and Analysis of a Logless Dynamic Reconfiguration Protocol" (OPODIS 2021).

**What goes wrong** A leader adds two servers, which get its configuration and not its term. They
elect one of themselves in that term.
"""

from __future__ import annotations

from ..lang import Model, Violated, any_set
from ..raft.election import Server, Term
from ..raft.logless import Group, Logless, majorities


class MemberTermsUnchecked(Logless):
    """Changes that do not hand the term on."""

    def term_spread(self, s: Server) -> bool:
        return True


MODELS = [
    Model(
        name="3 servers, 1 term, 2 changes",
        protocol=MemberTermsUnchecked,
        sizes={Server: 3, Term: 2},
        quorums={Group: any_set},
        constants={"quorums": majorities(3), "max_version": 2},
        properties=["one_leader_at_a_time"],
        slow=True,
        expect=Violated("one_leader_at_a_time", steps=6),
    ),
]
