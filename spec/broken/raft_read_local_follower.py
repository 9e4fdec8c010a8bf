"""Bug: a follower answers reads from its own state.

**Mistake** It does not ask the leader how far the log is committed.

**Tempting** because all that a follower has applied is committed, and reads are spread over all
servers. But not all that is committed is applied there.

**Source** Constructed for this project, by negating the rule for followers in section 6.4 of
Ongaro's thesis (2014).

**What goes wrong** A client is told that its write is done, asks a follower, and does not find it.
Nothing has to fail for that.
"""

from __future__ import annotations

from ..lang import BagNetwork, Model, Violated, action, require
from ..raft.election import Role, Server, Term
from ..raft.reads import Read, Reads
from ..raft.replication import Value


class LocalFollower(Reads):
    """Reads at any server."""

    @action
    def read_locally(self, s: Server, x: Read) -> None:
        """A follower answers at once."""
        require(self.reader[x] is None and self.role[s] == Role.FOLLOWER)
        self.reader[x] = s
        self.read_after[x] = self.acknowledged
        self.answered[x] = self.commit[s]


MODELS = [
    Model(
        name="2 servers, 1 term, log 1, 1 read",
        protocol=LocalFollower,
        sizes={Server: 2, Term: 2, Value: 1, Read: 1},
        constants={"max_log": 1},
        network=BagNetwork(capacity=1),
        properties=["fresh_read"],
        slow=True,
        expect=Violated("fresh_read", steps=11),
    ),
]
