"""Bug: a leader counts an acknowledgement of an earlier term.

**Mistake** An answer to AppendEntries is looked at for a higher term, and not for a lower one.

**Tempting** because the answer is to this very server, and a leader never changes its log. But
between two of its terms it was a follower.

**Source** Constructed for this project, by negating the rule of section 5.1 of the Raft paper
(2014) that what comes with a stale term is rejected.

**What goes wrong** The acknowledgement of an entry is delayed. The next leader overwrites the entry
in the log of the first leader, which is elected again, and takes the old answer to be about the new
entry.
"""

from __future__ import annotations

from ..lang import BagNetwork, Model, Violated, action
from ..raft.election import Role, Server, Term
from ..raft.guided import Guided, guide
from ..raft.replication import AppendReply, Value


class StaleAcksCounted(Guided):
    """Raft in which an acknowledgement is good in any term."""

    @action
    def handle_append_reply(self, m: AppendReply) -> None:
        super().handle_append_reply(m)
        s, r = m.dest, m.source
        if m.success and self.role[s] == Role.LEADER:
            self.match_index[s, r] = max(self.match_index[s, r], m.match)
            self.next_index[s, r] = min(self.match_index[s, r], len(self.log[s])) + 1


MODELS = [
    Model(
        name="5 servers, 3 terms, log 1, guided",
        protocol=StaleAcksCounted,
        sizes={Server: 5, Term: 4, Value: 1},
        constants={
            "max_log": 1,
            **guide(
                stands={(1, 1), (2, 5), (3, 1)},
                talks={(1, 2), (1, 3), (5, 1), (5, 3), (5, 4)},
                asked={(1, 1), (2, 1)},
            ),
        },
        network=BagNetwork(capacity=2),
        properties=["match_truthful"],
        slow=True,
        expect=Violated("match_truthful", steps=32),
    ),
]
