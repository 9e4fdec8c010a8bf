"""Bug: a read returns the latest value that it has found, without storing it at a quorum.

**Mistake** A read has no second phase.

**Tempting** because a read changes nothing, and its quorum has every completed write.

**Source** Attiya, Bar-Noy and Dolev (JACM 1995), section 4. Without the second phase the register
is regular, and not atomic.

**What goes wrong** A write has reached one replica. A read that hears from it returns the new
value, and a later read that hears from the other two returns the old one.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..lang.cluster import Cluster
from ..nodes.abd import Abd, AbdCluster, Id, Message, Query, Read, Report, Update, Value, Write


class NoWriteBackNode(Abd):
    """A replica that answers a read after phase 1."""

    def write_back(self) -> None:
        self.reply(self.latest.value)
        self.finish()


class Staged(AbdCluster):
    """A guide that keeps the search small. The first node writes, but its update reaches no
    other, and the last node then reads. No call begins while another is in phase 1, and the
    messages of earlier phases are lost."""

    restart = None  # type: ignore[assignment]  # the bug needs none

    def inbox(self, node: Id, sender: Id) -> frozenset[Message]:
        return frozenset(
            m
            for source, to, m in self.sent
            if source == sender and to == node
            if not (isinstance(m, Update) and sender == Id.first() != node)
            if self.is_awaited(sender if isinstance(m, Query | Update) else node, m)
        )

    def is_awaited(self, caller: Id, m: Message) -> bool:
        """The message belongs to the caller's present phase."""
        is_first = isinstance(m, Query | Report)
        at = self.nodes[caller]
        return m.operation == at.operation and (
            at.asked is not None if is_first else at.is_updating
        )

    def requests(self, node: Id) -> frozenset[Read | Write]:
        if any(self.nodes[n].asked is not None for n in Id):
            return frozenset()
        if self.call_count == 0:
            return frozenset(Write(v) for v in Value if node == Id.first())
        return frozenset(Read() for n in Id if n == node == max(Id))


class NoWriteBack(Staged, Cluster[NoWriteBackNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="3 replicas, 3 calls, guided",
        protocol=NoWriteBack,
        sizes={Id: 3, Value: 1},
        constants={"max_calls": 3},
        properties=["linearizable"],
        expect=Violated("linearizable", steps=16),
        slow=True,
    ),
]
