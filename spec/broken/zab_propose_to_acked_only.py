"""Bug: a leader of Zab proposes only to followers that have acknowledged it.

**Mistake** The leader starts sending proposals to a follower when that follower has acknowledged
its history (ACK-LD). It should start as soon as it has sent the history (NEWLEADER).

**Tempting** because the paper calls every set of followers Q, and adds a latecomer to it when its
ACK-LD arrives.

**Source** The notes on the protocol in Disalg-ICS-NJU/zookeeper-tla-spec, on F. Junqueira, B. Reed,
M. Serafini, "Zab" (DSN 2011).

**What goes wrong** A transaction is proposed between those two messages. The follower never gets
it, and is told to commit it.
"""

from __future__ import annotations

from ..consensus import Value
from ..lang import Model, Violated
from ..primary.zab import ConnectedZab, Epoch, Follower


class ProposeToAckedOnly(ConnectedZab):
    """Zab with one set of followers for proposals and commits."""

    def gets_proposals(self, f: Follower) -> bool:
        return f in self.admitted


MODELS = [
    Model(
        name="3 followers, 1 epoch, history 1",
        protocol=ProposeToAckedOnly,
        sizes={Follower: 3, Epoch: 2, Value: 1},
        constants={"max_log": 1},
        properties=["commits_known"],
        slow=True,
        expect=Violated("commits_known", steps=18),
    ),
]
