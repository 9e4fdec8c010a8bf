"""Bug: a node that has sent a key away still owns it.

**Mistake** The value is sent and deleted, and the ownership stays.

**Tempting** because the key would have no owner while it travels, and writes would have to wait.

**Source** Constructed for this project, by changing the example sharded_kv of mypyvy and endive.

**What goes wrong** The receiver installs the value, and the sender takes another write.
"""

from __future__ import annotations

from ..consensus import Value
from ..lang import Model, Violated, action
from ..sharding.sharded_store import Key, Node, ShardedStore


class SenderKeepsKey(ShardedStore):
    """A store in which ownership is copied."""

    @action
    def reshard(self, n: Node, k: Key, dest: Node) -> None:
        super().reshard(n, k, dest)
        self.owns[n, k] = True


MODELS = [
    Model(
        name="2 nodes, 1 key",
        protocol=SenderKeepsKey,
        sizes={Node: 2, Key: 1, Value: 2},
        properties=["keys_unique"],
        expect=Violated("keys_unique", steps=4),
    ),
]
