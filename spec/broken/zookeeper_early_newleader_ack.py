"""Bug: a follower acknowledges NEWLEADER before the history is on its disk.

**Mistake** The message NEWLEADER carries a new leader's history. Its transactions are handed to the
thread that writes the log, and the answer is sent at once.

**Tempting** because they are old, and the leader has them. But it commits them on the strength of
this answer.

**Source** ZOOKEEPER-4646 (2022).

**What goes wrong** A follower acknowledges a history and loses it in a crash. The leader commits
it. The next leader's quorum is that follower and a server that never had it, so it is lost.
"""

from __future__ import annotations

from ..consensus import Value
from ..lang import Model, Violated, action, require
from ..primary.zab import AckEpoch, AckLeader, Epoch, Follower, Phase, Zab


class EarlyNewLeaderAck(Zab):
    """Zab with a crash between the answer and the write."""

    @action
    def crash_after_ack(self, f: Follower, e: Epoch, later: Epoch) -> None:
        """Acknowledge the history of epoch e, restart without it, and meet a later leader."""
        require(self.promised[f] == e and self.current[f] < e and self.phase[e] != Phase.DISCOVERY)
        require(later > e)
        self.acknowledged[f, e] = len(self.proposed[e])
        self.sent.add(AckLeader(e, f, len(self.proposed[e])))
        self.promised[f] = later
        self.sent.add(AckEpoch(later, f, self.current[f], self.history[f]))


MODELS = [
    Model(
        name="3 followers, 2 epochs, history 1",
        protocol=EarlyNewLeaderAck,
        sizes={Follower: 3, Epoch: 3, Value: 1},
        constants={"max_log": 1},
        properties=["primary_integrity"],
        slow=True,
        expect=Violated("primary_integrity", steps=12),
    ),
]
