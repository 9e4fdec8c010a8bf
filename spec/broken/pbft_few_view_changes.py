"""Bug: a new view starts from f + 1 view changes.

**Mistake** A new-view message need not show the view changes of a quorum.

**Tempting** because f + 1 view changes are enough for a replica to send its own.

**Source** Constructed for this project, by weakening the view change of M. Castro, B. Liskov,
"Practical Byzantine Fault Tolerance" (1999).

**What goes wrong** Of four replicas, one is faulty. It and two correct ones prepare a request,
which is executed. Those two hold a *certificate* for it: the prepares of a quorum. The new primary
hears only from the faulty replica and the third correct one. Neither reports a certificate, so it
proposes another request.
"""

from __future__ import annotations

from ..byzantine.bracha import Replica
from ..byzantine.pbft import Pbft, View
from ..consensus import Value
from ..lang import Model, Violated


class FewViewChanges(Pbft):
    """A new view that may miss every certificate."""

    def has_view_changes(self, w: View, highest: View | None) -> bool:
        return len(self.reporters(w, highest) | self.faulty) >= self.f + 1


MODELS = [
    Model(
        name="4 replicas, 2 views",
        protocol=FewViewChanges,
        sizes={Replica: 4, View: 2, Value: 2},
        constants={"f": 1, "faulty": {4}},
        properties=["agreement"],
        slow=True,
        expect=Violated("agreement", steps=11),
    ),
]
