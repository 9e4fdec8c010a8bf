"""Bug: a voter compares the last terms of logs, and not their lengths.

**Mistake** Logs that end in the same term are taken as equally up to date.

**Tempting** because both come from the same leader. One may have got further than the other.

**Source** Constructed for this project, by negating half of the definition in section 5.4.1 of the
Raft paper (2014).

**What goes wrong** A leader commits two entries with one follower. The other follower has only the
first, and is elected.
"""

from __future__ import annotations

from ..lang import BagNetwork, Model, Violated
from ..raft.election import Server, Term
from ..raft.history import RaftWithHistory
from ..raft.replication import Log, RequestVote, Value


class UpToDateTermOnly(RaftWithHistory):
    """Raft in which the length of a log does not count."""

    def up_to_date(self, m: RequestVote, log: Log) -> bool:
        return m.last_term >= self.term_at(log, len(log))


MODELS = [
    Model(
        name="3 servers, 2 terms, log 2, 1 message in flight",
        protocol=UpToDateTermOnly,
        sizes={Server: 3, Term: 3, Value: 1},
        constants={"max_log": 2},
        network=BagNetwork(capacity=1),
        properties=["leader_completeness"],
        slow=True,
        expect=Violated("leader_completeness", steps=22),
    ),
]
