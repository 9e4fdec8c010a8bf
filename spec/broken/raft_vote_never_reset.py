"""Bug: a server keeps its vote when it moves to a higher term.

**Mistake** Meeting a higher term changes the term and the role, and leaves votedFor.

**Tempting** because the rules for all servers do not mention the vote. Only its definition says
that it belongs to the current term.

**Source** Constructed for this project, by negating the definition of votedFor in Figure 2 of the
Raft paper (2014).

**What goes wrong** Safety holds, but progress fails. A former candidate keeps its vote for itself
in all later terms, and so refuses to vote for the only remaining candidate.
"""

from __future__ import annotations

from ..lang import BagNetwork, Model, Violated
from ..raft.election import Role, Server, Term
from ..raft.live import ONE_IS_QUICKEST, SERVERS_GO_ON, WHAT_IS_REPEATED_ARRIVES, LiveElection


class VoteNeverReset(LiveElection):
    """Elections in which a vote outlives its term."""

    def adopt(self, s: Server, t: Term) -> None:
        if t > self.term[s]:
            self.term[s] = t
            self.role[s] = Role.FOLLOWER
            self.votes[s] = frozenset()


MODELS = [
    Model(
        name="2 of 3 servers go on",
        protocol=VoteNeverReset,
        sizes={Server: 2, Term: 3},
        network=BagNetwork(capacity=1, loses=True),
        fairness=[*SERVERS_GO_ON, *WHAT_IS_REPEATED_ARRIVES, *ONE_IS_QUICKEST],
        expect=Violated("led", steps=5, cycle=3),
    ),
]
