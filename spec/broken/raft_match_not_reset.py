"""Bug: a server that is elected again keeps what it knew of its followers.

**Mistake** matchIndex is set to 0 when the server starts, and not after each election.

**Tempting** because matchIndex "increases monotonically". It does so within one term.

**Source** Constructed for this project, by negating "reinitialized after election" in Figure 2 of
the Raft paper (2014).

**What goes wrong** A follower acknowledges an entry. The next leader overwrites that entry in the
log of the first leader, which is elected again, and believes that its follower has the new entry.
"""

from __future__ import annotations

from ..lang import BagNetwork, Model, Violated, action, require
from ..raft.election import Quorum, Role, Server, Term
from ..raft.guided import Guided, guide
from ..raft.history import Elected
from ..raft.replication import Value


class MatchNotReset(Guided):
    """Raft in which matchIndex outlives a term."""

    @action
    def become_leader(self, s: Server, q: Quorum) -> None:
        require(self.role[s] == Role.CANDIDATE)
        require(all(r in self.votes[s] for r in q))
        self.role[s] = Role.LEADER
        for r in Server:
            self.next_index[s, r] = len(self.log[s]) + 1
        self.elected.add(Elected(self.term[s], s))


MODELS = [
    Model(
        name="5 servers, 3 terms, log 1, guided",
        protocol=MatchNotReset,
        sizes={Server: 5, Term: 4, Value: 1},
        constants={
            "max_log": 1,
            **guide(
                stands={(1, 1), (2, 5), (3, 1)},
                talks={(1, 2), (1, 3), (5, 1), (5, 3), (5, 4)},
                asked={(1, 1), (2, 1)},
            ),
        },
        network=BagNetwork(capacity=1),
        properties=["match_truthful"],
        slow=True,
        expect=Violated("match_truthful", steps=32),
    ),
]
