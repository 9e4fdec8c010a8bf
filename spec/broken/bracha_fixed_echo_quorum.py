"""Bug: 2f + 1 echoes make a quorum, however many replicas there are.

**Mistake** The quorum of echoes does not grow with the number of replicas.

**Tempting** because it is right for exactly 3f + 1 replicas, the size that most descriptions and
tests use.

**Source** Constructed for this project, by changing a threshold of G. Bracha, "Asynchronous
Byzantine Agreement Protocols" (1987).

**What goes wrong** Among five replicas, two sets of three may share only the faulty one. The sender
gives two correct replicas one value, and the other two another. Both values are delivered.
"""

from __future__ import annotations

from ..byzantine.bracha import Bracha, Replica
from ..consensus import Value
from ..lang import Model, Violated


class FixedEchoQuorum(Bracha):
    """A quorum size that ignores n."""

    def has_echo_quorum(self, v: Value) -> bool:
        return self.echoes(v) >= 2 * self.f + 1


MODELS = [
    Model(
        name="5 replicas",
        protocol=FixedEchoQuorum,
        sizes={Replica: 5, Value: 2},
        constants={"f": 1, "faulty": {5}, "sender": 5},
        properties=["agreement"],
        slow=True,
        expect=Violated("agreement", steps=10),
    ),
]
