"""A capture pattern is a second name for a field that changes in place."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


class CapturedField(Protocol):
    done: bool
    seen: Set[Node]

    def init(self) -> None:
        self.done = False
        self.seen = Set()

    @action
    def step(self, n: Node) -> None:
        match self.seen:
            case before:
                require(n not in before)
                self.seen.add(n)
                self.done = n in before

    @invariant
    def safe(self) -> bool:
        return not self.done


MODELS = [Model(name="three", protocol=CapturedField, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=CapturedField, of=CapturedField, instances=MODELS)]
