"""`fill((Node,), ...)` has tuples as keys."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


class SingleKey(Protocol):
    done: bool
    load: Map[Node, int]

    def init(self) -> None:
        self.done = False
        self.load = fill((Node,), 0)

    @action
    def step(self, n: Node) -> None:
        self.done = self.load[n] > 0

    @invariant
    def safe(self) -> bool:
        return not self.done


MODELS = [Model(name="three", protocol=SingleKey, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=SingleKey, of=SingleKey, instances=MODELS)]
