"""Bug: a follower stores the new epoch before the history that belongs to it.

**Mistake** A follower stores a new leader's epoch and history in two writes, the epoch first, and a
crash may come between them.

**Tempting** because the two are different files, and nothing is acknowledged before both are
written. But the epoch is what a history is ranked by.

**Source** ZOOKEEPER-4643, with pull request 2028 of apache/zookeeper (2023).

**What goes wrong** A follower that has missed a committed transaction stores the next epoch, and
crashes. In the epoch after that its empty history counts as the best.
"""

from __future__ import annotations

from ..consensus import Value
from ..lang import Model, Violated, action, require
from ..primary.zab import AckEpoch, Epoch, Follower, Phase, Zab


class EpochBeforeLog(Zab):
    """Zab with a crash in the middle of synchronising."""

    @action
    def crash_between_writes(self, f: Follower, e: Epoch, later: Epoch) -> None:
        """Store epoch e without its history, restart, and meet a later leader."""
        require(self.promised[f] == e and self.current[f] < e and self.phase[e] != Phase.DISCOVERY)
        require(later > e)
        self.current[f] = e
        self.promised[f] = later
        self.sent.add(AckEpoch(later, f, e, self.history[f]))


MODELS = [
    Model(
        name="3 followers, 3 epochs, history 1",
        protocol=EpochBeforeLog,
        sizes={Follower: 3, Epoch: 4, Value: 1},
        constants={"max_log": 1},
        properties=["primary_integrity"],
        slow=True,
        expect=Violated("primary_integrity", steps=16),
    ),
]
