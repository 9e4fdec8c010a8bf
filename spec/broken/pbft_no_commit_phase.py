"""Bug: a replica executes a request as soon as it is prepared.

**Mistake** Execution does not wait for the commits of a quorum.

**Tempting** because a view has a certificate for only one request, and it saves a round of
messages.

**Source** Constructed for this project, by dropping the third phase of M. Castro, B. Liskov,
"Practical Byzantine Fault Tolerance" (1999).

**What goes wrong** One replica sees a certificate and executes. The others change the view without
having seen it, so the new primary is free to propose another request.
"""

from __future__ import annotations

from ..byzantine.bracha import Replica
from ..byzantine.pbft import Pbft, View
from ..consensus import Value
from ..lang import Model, Violated


class NoCommitPhase(Pbft):
    """PBFT with two phases."""

    def committed(self, w: View, v: Value) -> bool:
        return self.prepared(w, v)


MODELS = [
    Model(
        name="4 replicas, 2 views",
        protocol=NoCommitPhase,
        sizes={Replica: 4, View: 2, Value: 2},
        constants={"f": 1, "faulty": {4}},
        properties=["agreement"],
        slow=True,
        expect=Violated("agreement", steps=8),
    ),
]
