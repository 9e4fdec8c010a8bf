"""Bug: a new leader does not stamp its configuration with its term.

**Mistake** A configuration keeps the term in which it was made.

**Tempting** because an election does not change who the members are. Raft's counterpart of this bug
is :mod:`.raft_single_change_without_commit`.

**Source** Constructed for this project, by negating a rule of W. Schultz, S. Zhou, I. Dardik, S.
Tripakis, "Design and Analysis of a Logless Dynamic Reconfiguration Protocol" (OPODIS 2021).

**What goes wrong** Two leaders change the same configuration differently, and no quorum learns that
the first change is outdated. Disjoint quorums then elect two leaders in one term.
"""

from __future__ import annotations

from ..lang import Model, Violated, action, any_set
from ..raft.election import Server, Term
from ..raft.logless import Group, Logless, majorities


class ConfigTermNotRaised(Logless):
    """Elections that leave the configuration alone."""

    @action
    def elect(self, s: Server, q: Group, t: Term) -> None:
        made_in = self.config_term[s]
        super().elect(s, q, t)
        self.config_term[s] = made_in


MODELS = [
    Model(
        name="4 servers, 3 terms, 1 change",
        protocol=ConfigTermNotRaised,
        sizes={Server: 4, Term: 4},
        quorums={Group: any_set},
        constants={"quorums": majorities(4), "max_version": 1},
        properties=["one_leader_at_a_time"],
        slow=True,
        expect=Violated("one_leader_at_a_time", steps=6),
    ),
]
