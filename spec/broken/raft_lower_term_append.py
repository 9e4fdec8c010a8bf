"""Bug: a follower takes entries from the leader of a term that it has left.

**Mistake** AppendEntries is not refused for its term, and is answered in the caller's term.

**Tempting** because the consistency check seems to protect the log, whoever calls.

**Source** Constructed for this project, by negating receiver's rule 1 of AppendEntries in Figure 2
of the Raft paper (2014).

**What goes wrong** A server helps to elect a new leader, and then helps the old one to commit an
entry that the new one lacks.
"""

from __future__ import annotations

from ..lang import BagNetwork, Model, Violated, action, require
from ..raft.election import Role, Server, Term
from ..raft.history import RaftWithHistory
from ..raft.replication import AppendEntries, AppendReply, Value


class LowerTermAppend(RaftWithHistory):
    """Raft whose followers serve any leader."""

    @action
    def handle_old_append_entries(self, m: AppendEntries) -> None:
        """What rule 1 refuses is treated as if its term were the present one."""
        self.network.receive(m)
        s = m.dest
        require(m.term < self.term[s] and self.role[s] == Role.FOLLOWER)
        require(self.consistent(m, self.log[s]))
        self.log[s] = self.appended(m, self.log[s])
        self.network.send(
            AppendReply(source=s, dest=m.source, term=m.term, success=True, match=self.last_new(m))
        )


MODELS = [
    Model(
        name="3 servers, 2 terms, log 1, 1 message in flight",
        protocol=LowerTermAppend,
        sizes={Server: 3, Term: 3, Value: 1},
        constants={"max_log": 1},
        network=BagNetwork(capacity=1),
        properties=["leader_completeness"],
        slow=True,
        expect=Violated("leader_completeness", steps=15),
    ),
]
