"""`super()` starts from the class in which a borrowed method is written."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


class Bottom(Protocol):
    def level(self) -> int:
        return 0


class Middle(Bottom):
    def level(self) -> int:
        return super().level() + 1


class BorrowedSuper(Middle):
    done: bool

    def init(self) -> None:
        self.done = False

    level = Middle.level

    @action
    def finish(self) -> None:
        self.done = True

    @invariant
    def safe(self) -> bool:
        return self.level() == 2


MODELS = [Model(name="three", protocol=BorrowedSuper, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=BorrowedSuper, of=BorrowedSuper, instances=MODELS)]
