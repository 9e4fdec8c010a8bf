"""A global is an instance of a subclass of int with its own equality."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


class Unequal(int):
    __hash__ = int.__hash__

    def __eq__(self, other: object) -> bool:
        return False


LIMIT = Unequal(3)


class IntSubclass(Protocol):
    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def finish(self) -> None:
        self.done = True

    @invariant
    def safe(self) -> bool:
        return LIMIT == 3


MODELS = [Model(name="three", protocol=IntSubclass, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=IntSubclass, of=IntSubclass, instances=MODELS)]
