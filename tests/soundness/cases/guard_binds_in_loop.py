"""A pattern binds a local although its guard then fails."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


class GuardBindsInLoop(Protocol):
    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def step(self, n: Node) -> None:
        last = 0
        for i in range(1, 3):
            match i:
                case last if last > 5:
                    pass
        self.done = last == 2

    @invariant
    def safe(self) -> bool:
        return not self.done


MODELS = [Model(name="three", protocol=GuardBindsInLoop, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=GuardBindsInLoop, of=GuardBindsInLoop, instances=MODELS)]
