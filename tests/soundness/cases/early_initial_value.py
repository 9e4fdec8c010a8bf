"""A helper of `init` returns before the value that a restart would restore."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


class EarlyInitialValue(Protocol):
    done: bool
    seen: Set[Node]
    on: Volatile[Map[Node, bool]]

    def init(self) -> None:
        self.done = False
        self.seen = Set()
        self.on = fill(Node, False)
        self.warm_up()

    def warm_up(self) -> None:
        if not self.done:
            return
        self.on = fill(Node, True)

    @action
    def start(self, n: Node) -> None:
        self.on[n] = True
        self.seen.add(n)

    @invariant
    def safe(self) -> bool:
        return all(self.on[n] for n in self.seen)


MODELS = [Model(name="three", protocol=EarlyInitialValue, sizes={Node: 3}, restarts=1)]
PROOFS = [Proof(name="any size", protocol=EarlyInitialValue, of=EarlyInitialValue, instances=MODELS, restarts=True)]
