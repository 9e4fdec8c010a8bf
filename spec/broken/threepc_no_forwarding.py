"""Bug: in non-blocking commit, a manager obeys the decision before it has passed it on.

**Mistake** A resource manager commits or aborts first, and forwards the decision to the others only
afterwards.

**Tempting** because the decision is final, and to obey at once frees the locks sooner.

**Source** The module ACP_NB_WRONG of the TLA+ examples, after Ö. Babaoğlu and S. Toueg (1993).

**What goes wrong** One manager is told to commit, does so, and stops; so does the transaction
manager. The other hears nothing, and aborts.
"""

from __future__ import annotations

from ..commit.non_blocking import NonBlocking
from ..commit.transaction_commit import ResourceManager
from ..lang import Model, Violated


class NoForwarding(NonBlocking):
    """Managers that act first."""

    def has_forwarded(self, r: ResourceManager) -> bool:
        return True


MODELS = [
    Model(
        name="2 resource managers",
        protocol=NoForwarding,
        sizes={ResourceManager: 2},
        properties=["agreement"],
        expect=Violated("agreement", steps=8),
    ),
]
