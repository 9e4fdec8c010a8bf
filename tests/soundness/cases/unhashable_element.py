"""A set is looked for in a bag, which needs its hash."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


class UnhashableElement(Protocol):
    done: bool
    groups: Bag[frozenset[int]]

    def init(self) -> None:
        self.done = False
        self.groups = Bag()

    @action
    def finish(self) -> None:
        self.done = True

    @invariant
    def safe(self) -> bool:
        return {1} not in self.groups


MODELS = [Model(name="three", protocol=UnhashableElement, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=UnhashableElement, of=UnhashableElement, instances=MODELS)]
