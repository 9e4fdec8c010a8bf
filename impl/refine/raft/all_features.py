"""``raft.deployed`` with the two features of the core that ``serve`` does not use: joint consensus,
and servers that go on without their disk. Runs are validated against it; it is not proved."""

from __future__ import annotations

from ....spec.lang import action, require
from ....spec.raft.deployed import Deployed
from ....spec.raft.election import Role, Server, Term
from ....spec.raft.membership_joint import JointConsensus
from ....spec.raft.replication import Entry, Value

__all__ = ["AllFeatures"]


class AllFeatures(Deployed, JointConsensus):
    """A server that has lost its disk takes no more steps here."""

    def may_change(self, s: Server, v: Value) -> bool:
        """Change one server, or enter a joint configuration."""
        return (
            self.none_pending(s)
            and self.own_entry_committed(s)
            and not self.is_joint(self.log[s])
            and (v in self.joint or self.one_server(s, v))
        )

    @action
    def leave_joint(self, s: Server, v: Value) -> None:
        """Complete a joint change, also during a leadership transfer."""
        require(self.role[s] == Role.LEADER)
        require(self.none_pending(s) and self.own_entry_committed(s) and self.completes(s, v))
        self.log[s] = (*self.log[s], Entry(self.term[s], v))

    @action
    def hear_diskless(self, s: Server, r: Server, t: Term, alive: bool, admits: bool) -> None:
        """A reply of a server without its disk tells a term, and at most that it is alive. Once
        it admits the loss, it counts in no quorum check."""
        self.adopt(s, t)
        if alive and self.leads(s, t):
            self.active[s] = self.active[s] - {r} if admits else self.active[s] | {r}
