"""Bug: a server keeps one term for voting, and another for accepting entries.

**Mistake** A voter notes the candidate's term as *proposed*. Its own term moves only when it hears
from a leader.

**Tempting** because a candidate that loses then disturbs nobody. But a vote is also a promise to
take nothing more from earlier terms.

**Source** Reported for NebulaGraph (issue 685, 2019).

**What goes wrong** A server elects a new leader, and goes on in the old term, in which an entry is
committed that the new leader lacks.
"""

from __future__ import annotations

from ..lang import BagNetwork, Durable, Map, Model, Violated, action, fill, require
from ..raft.election import Role, Server, Term, Vote
from ..raft.history import RaftWithHistory
from ..raft.replication import RequestVote, Value


class TwoTermVariables(RaftWithHistory):
    """Raft in which a vote leaves the term as it is."""

    proposed: Durable[Map[Server, Term]]  # the latest term in which it has voted for another

    def init(self) -> None:
        super().init()
        self.proposed = fill(Server, Term.first())

    @action
    def timeout(self, s: Server, t: Term) -> None:
        require(t > self.proposed[s])
        super().timeout(s, t)

    @action
    def handle_request_vote(self, m: RequestVote) -> None:
        self.network.receive(m)
        s = m.dest
        granted = (
            m.term > self.proposed[s] and m.term > self.term[s] and self.up_to_date(m, self.log[s])
        )
        if granted:
            self.proposed[s] = m.term
            self.role[s] = Role.FOLLOWER
        self.network.send(Vote(source=s, dest=m.source, term=m.term, granted=granted))


MODELS = [
    Model(
        name="3 servers, 2 terms, log 1, 1 message in flight",
        protocol=TwoTermVariables,
        sizes={Server: 3, Term: 3, Value: 1},
        constants={"max_log": 1},
        network=BagNetwork(capacity=1),
        properties=["leader_completeness"],
        slow=True,
        expect=Violated("leader_completeness", steps=15),
    ),
]
