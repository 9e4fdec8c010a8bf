"""Bug: a learner is counted for a quorum.

**Mistake** A quorum has the size of a majority of the voters, but any server's answer counts
towards it.

**Tempting** because a learner's copy of an entry is as durable as a voter's. But quorums with
learners need not intersect the quorums of voters.

**Source** Constructed for this project, by negating the rule of section 4.2.1 of Ongaro's thesis
(2014). The specification :mod:`.raft_learner_counted` has the same bug.

**What goes wrong** A leader of two servers removes itself, which leaves one voter. It counts itself
as that voter's majority, and commits an entry that the real voter lacks.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..lang.cluster import Cluster
from ..nodes.raft import Command, Id
from ..nodes.raft_members import MembersCluster, RaftMembers

__all__ = ["MODELS"]


class LearnerCountedNode(RaftMembers):
    """A server that counts every answer."""

    def is_quorum(self, servers: frozenset[Id]) -> bool:
        return 2 * len(servers) > len(self.voters())


class LearnerCounted(MembersCluster, Cluster[LearnerCountedNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="2 servers, 2 terms",
        protocol=LearnerCounted,
        sizes={Id: 2, Command: 1},
        constants={"max_term": 2, "max_log": 3},
        properties=["state_machine_safety"],
        expect=Violated("state_machine_safety"),
        slow=True,
    ),
]
