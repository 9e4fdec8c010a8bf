"""Bug: a group adopts every key that is offered and that it does not serve.

**Mistake** The receiver ignores an offer only if it already serves the key, and does not compare
epochs.

**Tempting** because a group then need remember nothing of the keys that it has given away.

**Source** Constructed for this project, by removing the comparison of epochs.

**What goes wrong** The key arrives and is handed back. Then the first offer arrives once more, and
both groups serve the key.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..sharding.handover import Epoch, Group, Handover, Key, Offer, Value


class LateOffer(Handover):
    """A hand-over without a look at the epoch."""

    def is_new(self, m: Offer) -> bool:
        return not self.serves[m.dest, m.key]


MODELS = [
    Model(
        name="2 groups, 2 moves",
        protocol=LateOffer,
        sizes={Group: 2, Key: 1, Value: 1, Epoch: 3},
        properties=["one_owner"],
        expect=Violated("one_owner", steps=7),
    ),
]
