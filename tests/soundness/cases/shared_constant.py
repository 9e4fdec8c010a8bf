"""Two attributes are one `Const`, which answers to the second name."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


class SharedConstant(Protocol):
    done: bool
    low = high = Const[int]()

    def init(self) -> None:
        self.done = False

    @action
    def finish(self) -> None:
        self.done = True

    @invariant
    def safe(self) -> bool:
        return self.low < self.high


MODELS = [Model(name="three", protocol=SharedConstant, sizes={Node: 3}, constants={"low": 1, "high": 2})]
PROOFS = [Proof(name="any size", protocol=SharedConstant, of=SharedConstant, instances=MODELS)]
