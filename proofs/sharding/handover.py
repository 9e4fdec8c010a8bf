"""Why a hand-over is safe: each key has one holder, and the holder has the highest epoch.

**Theorem** No two groups serve a key, the group that serves it has its last write, and that write
is never lost (:mod:`ballotproof.spec.sharding.handover`).

**The argument** A group *holds* a key while it serves it, and after freezing it until the *heir*,
the next owner, adopts it. Each freeze raises the key's *epoch*, and a group adopts only an offer
whose epoch is new to it.

1. There is at most one holder (`one_holder`). It has the last write, and no group knows a higher
   epoch (`holder_is_ahead`). So the epoch of a freeze is new to the heir, and the sender still
   holds the key.
2. An offer that is new to its receiver is the holder's frozen copy (`new_offers_are_held`). To
   adopt it makes the receiver the holder, and ends the sender's holding in the same step.
3. A group drops its frozen copy only on a receipt for its current epoch, which shows that the heir
   has adopted the key (`receipts_are_true`). So the holder never drops the key.
"""

from __future__ import annotations

from ...spec.lang import Model, Proof, implies, invariant
from ...spec.sharding.handover import Epoch, Group, Handover, Key, Offer, Receipt, Value


class HandoverProof(Handover):
    """The hand-over, with the lemmas that make its properties inductive."""

    def holds(self, g: Group, k: Key) -> bool:
        """The group has the copy that counts."""
        return self.serves[g, k] or self.awaited(g, k)

    def left(self, g: Group, k: Key, e: Epoch, heir: Group) -> bool:
        """The group is past this epoch, or gave the key in it to this heir and to no other."""
        return e < self.epoch[g, k] or (
            e == self.epoch[g, k]
            and not self.serves[g, k]
            and (self.heir[g, k] is None or self.heir[g, k] == heir)
        )

    @invariant
    def one_holder(self) -> bool:
        """No two groups hold one key.

        Holds because a group begins to hold only by adopting the holder's offer
        (`new_offers_are_held`).
        """
        return all(
            g == h
            for g in Group
            for h in Group
            for k in Key
            if self.holds(g, k) and self.holds(h, k)
        )

    @invariant
    def holder_is_ahead(self) -> bool:
        """The holder has the last write and the highest epoch, and no heir while it serves.

        Holds because only the holder writes and begins epochs (`one_holder`).
        """
        return all(
            self.value[g, k] == self.written[k]
            and all(self.epoch[h, k] <= self.epoch[g, k] for h in Group)
            and implies(self.serves[g, k], self.heir[g, k] is None)
            for g in Group
            for k in Key
            if self.holds(g, k)
        )

    @invariant
    def new_offers_are_held(self) -> bool:
        """An offer that would be adopted is still its sender's frozen copy.

        Holds because the sender keeps the copy until there is a receipt (`receipts_are_true`).
        """
        return all(
            self.heir[m.source, m.key] == m.dest
            and self.epoch[m.source, m.key] == m.epoch
            and self.value[m.source, m.key] == m.value
            for m in self.network.of(Offer)
            if m.epoch > self.epoch[m.dest, m.key]
        )

    @invariant
    def offers_are_final(self) -> bool:
        """A group that has offered a key does not serve it again in that epoch, nor name another
        heir.

        Holds because adopting and freezing both raise the epoch.
        """
        return all(self.left(m.source, m.key, m.epoch, m.dest) for m in self.network.of(Offer))

    @invariant
    def receipts_are_true(self) -> bool:
        """A receipt comes from the heir, which has reached its epoch.

        Holds because it answers an offer (`offers_are_final`), and epochs only grow.
        """
        return all(
            self.left(m.dest, m.key, m.epoch, m.source) and m.epoch <= self.epoch[m.source, m.key]
            for m in self.network.of(Receipt)
        )


PROOFS = [
    Proof(
        name="any size",
        protocol=HandoverProof,
        of=Handover,
        instances=[
            Model(
                name="3 groups",
                protocol=HandoverProof,
                sizes={Group: 3, Key: 1, Value: 1, Epoch: 3},
            ),
        ],
    ),
]
