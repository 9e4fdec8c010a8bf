"""Bug: COMMIT-LD commits what the follower's ACK-LD has acknowledged.

**Mistake** A new leader sends its history (NEWLEADER), a follower acknowledges it (ACK-LD), and the
leader tells it to commit (COMMIT-LD). Here COMMIT-LD repeats the position, or zxid, that the
follower acknowledged, instead of the last position that is committed.

**Tempting** because COMMIT-LD commits the history in NEWLEADER, and the two positions are equal for
the first quorum of followers.

**Source** The notes on the protocol in Disalg-ICS-NJU/zookeeper-tla-spec, on F. Junqueira, B. Reed,
M. Serafini, "Zab" (DSN 2011).

**What goes wrong** The leader broadcasts while a follower synchronises. COMMIT-LD then says too
much or too little, and the next COMMIT is not for the transaction that the follower waits for.
"""

from __future__ import annotations

from ..consensus import Value
from ..lang import Model, Violated
from ..primary.zab import AckLeader, ConnectedZab, Epoch, Follower


class CommitLeaderAckZxid(ConnectedZab):
    """Zab with a leader that sends the zxid back."""

    def admitted_at(self, m: AckLeader) -> int:
        return m.length


MODELS = [
    Model(
        name="3 followers, 1 epoch, history 2",
        protocol=CommitLeaderAckZxid,
        sizes={Follower: 3, Epoch: 2, Value: 1},
        constants={"max_log": 2},
        properties=["commits_in_order"],
        slow=True,
        expect=Violated("commits_in_order", steps=16),
    ),
]
