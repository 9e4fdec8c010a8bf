"""A Set field is given a frozenset, which has no `add`."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


class FrozensetInSetField(Protocol):
    done: bool
    seen: Set[Node]

    def init(self) -> None:
        self.done = False
        self.seen = Set()

    @action
    def step(self, n: Node) -> None:
        self.seen = frozenset()
        self.seen.add(n)

    @invariant
    def safe(self) -> bool:
        return not self.done


MODELS = [Model(name="three", protocol=FrozensetInSetField, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=FrozensetInSetField, of=FrozensetInSetField, instances=MODELS)]
