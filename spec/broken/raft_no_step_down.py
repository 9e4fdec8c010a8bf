"""Bug: a candidate meets a higher term, takes it over, and remains a candidate.

**Mistake** A server that sees a higher term adopts it and clears votedFor, but keeps its role and
the votes that it has collected.

**Tempting** because many handlers compare and update terms, and it is easy to forget in one of them
that the server must also become a follower.

**Source** Constructed for this project, by negating half of "convert to follower" in Figure 2 of
the Raft paper (2014), section 5.1.

**What goes wrong** A candidate keeps the votes of an earlier term and votes for its rival in the
new term. It becomes leader with the old votes, and the rival is elected too.
"""

from __future__ import annotations

from ..lang import BagNetwork, Model, Violated
from ..raft.election import Server, Term
from ..raft.history import ElectionWithHistory


class NoStepDown(ElectionWithHistory):
    """Elections in which a candidate takes its votes along to a higher term."""

    def adopt(self, s: Server, t: Term) -> None:
        if t > self.term[s]:
            self.term[s] = t
            self.voted_for[s] = None


MODELS = [
    # 9 steps where a candidate asks everyone at once
    Model(
        name="3 servers, 2 terms, 1 message in flight",
        protocol=NoStepDown,
        sizes={Server: 3, Term: 3},
        network=BagNetwork(capacity=1),
        properties=["election_safety"],
        expect=Violated("election_safety", steps=10),
    ),
]
