"""Bug: a transfer that arrives twice is installed twice.

**Mistake** Transfers are sent again until they arrive, and the receiver does not know a copy when
it sees one.

**Tempting** because to install the same value twice looks harmless. The key may have moved on in
between.

**Source** Constructed for this project, by changing the example sharded_kv of mypyvy and endive.

**What goes wrong** A key moves there and back. The first transfer arrives again, and both nodes
serve it.
"""

from __future__ import annotations

from ..consensus import Value
from ..lang import Model, Violated, action
from ..sharding.sharded_store import Key, Node, ShardedStore, Transfer


class TransferTwice(ShardedStore):
    """A store whose messages are not used up."""

    @action
    def install(self, m: Transfer) -> None:
        super().install(m)
        self.transfers.add(m)


MODELS = [
    Model(
        name="2 nodes, 1 key",
        protocol=TransferTwice,
        sizes={Node: 2, Key: 1, Value: 2},
        properties=["keys_unique"],
        expect=Violated("keys_unique", steps=6),
    ),
]
