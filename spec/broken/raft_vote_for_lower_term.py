"""Bug: a server votes for a candidate of a term that it has left.

**Mistake** A voter looks at its vote only, and answers the call in the caller's term.

**Tempting** because checking votedFor seems enough to prevent a second vote. Also, an RPC pairs
each reply with its request, so the reply seems to need no term of its own.

**Source** Constructed for this project, by negating the receiver's rule 1 of RequestVote in Figure
2 of the Raft paper (2014).

**What goes wrong** The leader of term t learns of a higher term, steps down, and clears its vote.
It then grants a delayed request from another candidate of t, although it voted for itself in t. So
t gets a second leader. The two never lead at the same time, and only the history of elections shows
the violation.
"""

from __future__ import annotations

from ..lang import BagNetwork, Model, Violated, action
from ..raft.election import RequestVote, Server, Term, Vote
from ..raft.history import ElectionWithHistory


class VoteForLowerTerm(ElectionWithHistory):
    """Elections in which a vote can be given in a term that is over for the voter."""

    @action
    def handle_request_vote(self, m: RequestVote) -> None:
        self.network.receive(m)
        s = m.dest
        self.adopt(s, m.term)
        granted = self.grants(s, m)
        if granted:
            self.voted_for[s] = m.source
        answered_in = m.term if granted else self.term[s]
        self.network.send(Vote(source=s, dest=m.source, term=answered_in, granted=granted))

    def grants(self, s: Server, m: RequestVote) -> bool:
        voted_for = self.voted_for[s]
        return voted_for is None or voted_for == m.source


MODELS = [
    # 10 steps where to learn of a higher term is a step of its own, which gives no vote
    Model(
        name="3 servers, 2 terms, 2 messages in flight",
        protocol=VoteForLowerTerm,
        sizes={Server: 3, Term: 3},
        network=BagNetwork(capacity=2),
        properties=["election_safety"],
        expect=Violated("election_safety", steps=14),
    ),
]
