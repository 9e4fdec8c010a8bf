"""Bug: a follower cuts its log at its own high watermark.

**Mistake** A follower deletes all records beyond the last one that it knows to be committed,
instead of asking the leader where their logs diverge.

**Tempting** because what is above the watermark is not committed, and can be fetched again. But a
follower's watermark is one fetch behind.

**Source** The first scenario of Apache Kafka's KIP-101 (2016).

**What goes wrong** A follower has a record that is acknowledged, restarts, and cuts it off. It
still counts as in sync, and is made the leader.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..primary.in_sync import Broker, Epoch, InSync


class TruncateToWatermark(InSync):
    """Kafka before there were epochs in the log."""

    def cuts_at(self, b: Broker, n: int) -> bool:
        return n == self.watermark[b]


MODELS = [
    Model(
        name="2 brokers, 2 epochs, log 1",
        protocol=TruncateToWatermark,
        sizes={Broker: 2, Epoch: 2},
        constants={"max_log": 1},
        properties=["nothing_lost"],
        expect=Violated("nothing_lost", steps=6),
    ),
]
