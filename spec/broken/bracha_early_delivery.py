"""Bug: a replica delivers when f + 1 replicas are ready.

**Mistake** Delivery has the same threshold as becoming ready.

**Tempting** because one of the f + 1 is correct, so no other value can be delivered.

**Source** Constructed for this project, by changing a threshold of G. Bracha, "Asynchronous
Byzantine Agreement Protocols" (1987).

**What goes wrong** The faulty replica helps one correct replica to deliver, and is silent to the
others. They see only one ready replica, which does not convince them.
"""

from __future__ import annotations

from ..byzantine.bracha import Bracha, Replica
from ..consensus import Value
from ..lang import Model, Violated


class EarlyDelivery(Bracha):
    """Delivery on the word of one correct replica."""

    def is_deliverable(self, v: Value) -> bool:
        return self.readies(v) >= self.f + 1


MODELS = [
    Model(
        name="4 replicas",
        protocol=EarlyDelivery,
        sizes={Replica: 4, Value: 1},
        constants={"f": 1, "faulty": {4}, "sender": 4},
        properties=["totality"],
        slow=True,
        expect=Violated("totality", steps=4),
    ),
]
