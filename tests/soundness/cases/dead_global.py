"""A `global` statement counts although it is never executed."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


limit = 1


class DeadGlobal(Protocol):
    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def finish(self) -> None:
        self.done = True

    def peek(self) -> int:
        return limit

    @invariant
    def safe(self) -> bool:
        if self.done is None:
            global limit
        limit = 0
        return self.peek() > limit


MODELS = [Model(name="three", protocol=DeadGlobal, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=DeadGlobal, of=DeadGlobal, instances=MODELS)]
