"""`log[0] in ()` is taken for false without a look at the log."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


class LostMember(Protocol):
    done: bool
    log: tuple[int, ...]

    def init(self) -> None:
        self.done = False
        self.log = ()

    @action
    def finish(self) -> None:
        self.done = True

    @invariant
    def safe(self) -> bool:
        return self.log[0] not in ()


MODELS = [Model(name="three", protocol=LostMember, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=LostMember, of=LostMember, instances=MODELS)]
