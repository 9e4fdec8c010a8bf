"""Bug: the only server of a cluster answers reads before it has its commit index back.

**Mistake** A leader that is a quorum by itself skips the round of heartbeats before a read, and
also does not wait until it has committed an entry of its term.

**Tempting** because nobody else can have committed anything. But it may have committed entries
itself before a restart, and the commit index is not on disk.

**Source** etcd-io/raft pull request 105 (2023); RedisRaft issue 19.

**What goes wrong** The server commits a write, restarts, elects itself, and answers from an empty
state machine.
"""

from __future__ import annotations

from ..lang import BagNetwork, Model, Violated
from ..raft.election import Server, Term
from ..raft.reads import Read, Reads
from ..raft.replication import Value


class CommitNotRestored(Reads):
    """Reads with a short cut for a single voter."""

    def may_ask(self, s: Server) -> bool:
        return self.quorum_among(s, frozenset({s})) or self.commit_is_fresh(s)


MODELS = [
    Model(
        name="1 server, 2 terms, log 1, 1 restart",
        protocol=CommitNotRestored,
        sizes={Server: 1, Term: 3, Value: 1, Read: 1},
        constants={"max_log": 1},
        network=BagNetwork(capacity=1),
        restarts=1,
        properties=["fresh_read"],
        slow=True,
        expect=Violated("fresh_read", steps=9),
    ),
]
