"""A sharded store: keys move between nodes, and each is in one place at a time.

**Problem** Each key is served by one node, and load is balanced by moving keys. Two nodes that
serve one key would give different answers.

**Idea** Ownership is a token, which travels with the value. The sender gives it up before it sends,
and the receiver uses the message up.

**Source** The examples sharded_kv and sharded_kv_no_lost_keys of mypyvy and endive, after
IronFleet.

**Modelled** A transfer arrives exactly once, at any time.

**Left out** The sequence numbers and acknowledgements that make a transfer arrive exactly once, and
how clients find the owner.
"""

from __future__ import annotations

from ..consensus import Value
from ..lang import (
    Holds,
    Map,
    Model,
    Protocol,
    Set,
    Sort,
    action,
    fill,
    invariant,
    reachable,
    record,
    require,
)


class Node(Sort):
    """Whoever serves keys."""


class Key(Sort):
    """What is moved."""


@record
class Transfer:
    """A key with its value, on its way to the next owner."""

    dest: Node
    key: Key
    value: Value | None


class ShardedStore(Protocol):
    """A key-value table whose keys are divided among the nodes."""

    owns: Map[tuple[Node, Key], bool]
    table: Map[tuple[Node, Key], Value | None]
    transfers: Set[Transfer]

    def init(self, first: Node) -> None:
        self.owns = Map({(n, k): n == first for n in Node for k in Key})
        self.table = fill((Node, Key), None)
        self.transfers = Set()

    # ----------------------------------------------------------------------------- actions
    @action
    def put(self, n: Node, k: Key, v: Value) -> None:
        """The owner of a key writes a value to it."""
        require(self.owns[n, k])
        self.table[n, k] = v

    @action
    def reshard(self, n: Node, k: Key, dest: Node) -> None:
        """The owner gives a key up, and sends it."""
        require(self.owns[n, k] and dest != n)
        self.transfers.add(Transfer(dest, k, self.table[n, k]))
        self.owns[n, k] = False
        self.table[n, k] = None

    @action
    def install(self, m: Transfer) -> None:
        """The receiver of a transfer becomes the key's owner, and stores its value."""
        require(m in self.transfers)
        self.transfers.discard(m)
        self.owns[m.dest, m.key] = True
        self.table[m.dest, m.key] = m.value

    # -------------------------------------------------------------------------- properties
    @invariant
    def keys_unique(self) -> bool:
        """No two nodes have a value for one key."""
        return all(
            n == o or self.table[n, k] is None or self.table[o, k] is None
            for k in Key
            for n in Node
            for o in Node
        )

    @invariant
    def no_lost_keys(self) -> bool:
        """Every key has an owner, or is on its way to one."""
        return all(
            any(self.owns[n, k] for n in Node) or any(m.key == k for m in self.transfers)
            for k in Key
        )

    @reachable
    def value_moves(self) -> bool:
        """A value can be on its way."""
        return any(m.value is not None for m in self.transfers)


MODELS = [
    Model(
        name="3 nodes, 2 keys",
        protocol=ShardedStore,
        sizes={Node: 3, Key: 2, Value: 2},
        expect=Holds(states=324, depth=6),
    ),
]

COMPANIONS = {ShardedStore: {"proof": "ballotproof.proofs.sharding.sharded_store"}}
