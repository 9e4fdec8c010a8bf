"""Bug: servers believe the name that a message carries.

**Mistake** Nothing authenticates the sender, so whoever reaches the network can speak as a member.

**Tempting** because every server follows the rules, and the network is thought to be private.

**Source** Constructed for this project. Raft assumes that a message comes from its sender.

**What goes wrong** Two servers stand in one term, and the third votes for one of them. A single
forged vote elects the other as well.
"""

from __future__ import annotations

from ..lang import Model, Violated, action, require
from ..raft.election import Election, Server, Term, Vote


class ForgedVote(Election):
    """Elections on a network where a stranger sends one message."""

    forged: bool  # whether the stranger has sent it

    def init(self) -> None:
        super().init()
        self.forged = False

    @action
    def forge(self, voter: Server, candidate: Server) -> None:
        """A stranger grants a vote in the name of a server."""
        require(not self.forged)
        self.forged = True
        self.network.send(Vote(voter, candidate, self.term[candidate], granted=True))


MODELS = [
    Model(
        name="3 servers, 1 term",
        protocol=ForgedVote,
        sizes={Server: 3, Term: 2},
        properties=["one_leader_at_a_time"],
        expect=Violated("one_leader_at_a_time", steps=9),
    ),
]
