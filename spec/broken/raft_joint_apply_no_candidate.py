"""Bug: a joint configuration counts when it is applied, and nobody can be elected.

**Mistake** A server goes by the configuration up to its commit index, which only a leader can
raise.

**Tempting** because it is how etcd treats changes of one server (:mod:`..raft.membership_applied`).

**Source** The first example of etcd issue 12359 (2020).

**What goes wrong** Safety holds, but progress fails. A new server is to replace an old one. The old
server knows that the joint configuration is committed; the new one does not, and has the longer
log. If the leader stops now, the new server refuses its vote to the old one. It starts no election
itself, because it believes that it is a learner.
"""

from __future__ import annotations

from ..lang import BagNetwork, Model, Violated, any_set, invariant
from ..raft.election import Quorum, Role, Server, Term
from ..raft.guided import GuidedJointConsensus, guide
from ..raft.replication import Log, RequestVote, Value


class JointSuccession(GuidedJointConsensus):
    """Joint consensus, with the claim that a leader can be replaced."""

    def in_force(self, s: Server) -> Log:
        """The part of its log in which server s looks for the configuration."""
        return self.log[s]

    def quorum_among(self, s: Server, servers: frozenset[Server]) -> bool:
        return self.decides(servers, self.in_force(s))

    def would_win(self, s: Server, without: Server) -> bool:
        """Server s would stand and be elected, in a term in which all votes are free."""
        log = self.log[s]
        m = RequestVote(s, s, self.term[s], len(log), self.term_at(log, len(log)))
        return s in self.voters(self.in_force(s)) and self.quorum_among(
            s, frozenset(r for r in Server if r != without and self.up_to_date(m, self.log[r]))
        )

    @invariant
    def replaceable(self) -> bool:
        """If a leader's configuration has a quorum without it, the others can elect one of
        themselves (L8)."""
        return all(
            any(self.would_win(s, old) for s in Server if s != old)
            for old in Server
            if self.role[old] == Role.LEADER
            if self.quorum_among(old, frozenset(r for r in Server if r != old))
        )


class JointWhenApplied(JointSuccession):
    """Only committed configurations count."""

    def in_force(self, s: Server) -> Log:
        return self.log[s][: self.commit[s]]


MODELS = [
    Model(
        name="4 servers, 1 term, log 3, guided",
        protocol=JointWhenApplied,
        sizes={Server: 4, Term: 2, Value: 2},
        constants={
            "max_log": 3,
            "founders": {1, 2, 3},
            "members": {(2, 1), (2, 2), (2, 4)},
            "joint": {2},
            **guide(stands={(1, 1)}, talks={(1, 3), (1, 4)}, places={(1, 2), (2, 1), (3, 1)}),
        },
        network=BagNetwork(capacity=1),
        quorums={Quorum: any_set},
        assume=False,
        properties=["replaceable"],
        slow=True,
        expect=Violated("replaceable", steps=23),
    ),
]
