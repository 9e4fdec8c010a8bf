"""`super()` without arguments raises a TypeError in a generator expression."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


class Base(Protocol):
    def fine(self, n: Node) -> bool:
        return True


class SuperInGenerator(Base):
    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def finish(self) -> None:
        self.done = True

    @invariant
    def safe(self) -> bool:
        return all(super().fine(n) for n in Node)


MODELS = [Model(name="three", protocol=SuperInGenerator, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=SuperInGenerator, of=SuperInGenerator, instances=MODELS)]
