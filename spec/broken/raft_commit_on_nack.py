"""Bug: the index in a refusal is counted as if it were acknowledged.

**Mistake** A refusal says where the follower's log ends, so that the leader can go back quickly.
The leader stores that in matchIndex, as it does with the index of any answer.

**Tempting** because both answers have the same field, and both say how far the follower is.

**Source** Refusals that move matchIndex are discussed for CCF in issue 5927 and pull request 5991.

**What goes wrong** A former leader has two entries that nobody else has, and refuses those of the
new leader. That one commits its own second entry, of which there is no other copy.
"""

from __future__ import annotations

from ..lang import BagNetwork, Model, Violated, action, require
from ..raft.election import Role, Server, Term
from ..raft.guided import Guided, guide
from ..raft.replication import AppendEntries, AppendReply, Value


class HintedRefusals(Guided):
    """Raft in which a refusal may say where the log ends."""

    @action
    def refuse_with_hint(self, m: AppendEntries) -> None:
        """A follower whose log fails the consistency check refuses, and says where its log ends."""
        self.network.receive(m)
        s = m.dest
        self.adopt(s, m.term)
        require(m.term == self.term[s] and not self.consistent(m, self.log[s]))
        self.role[s] = Role.FOLLOWER
        self.network.send(
            AppendReply(source=s, dest=m.source, term=m.term, success=False, match=len(self.log[s]))
        )


class CommitOnNack(HintedRefusals):
    """The leader treats the index in a refusal as acknowledged."""

    @action
    def handle_append_reply(self, m: AppendReply) -> None:
        super().handle_append_reply(m)
        s, r = m.dest, m.source
        if m.term == self.term[s] and self.role[s] == Role.LEADER:
            self.match_index[s, r] = max(self.match_index[s, r], min(m.match, len(self.log[s])))


MODELS = [
    Model(
        name="3 servers, 3 terms, log 2, guided",
        protocol=CommitOnNack,
        sizes={Server: 3, Term: 4, Value: 1},
        constants={
            "max_log": 2,
            **guide(stands={(1, 1), (2, 2), (3, 3)}, talks={(1, 2), (2, 3), (3, 1)}),
        },
        network=BagNetwork(capacity=1),
        properties=["committed_at_quorum"],
        slow=True,
        expect=Violated("committed_at_quorum", steps=26),
    ),
]
