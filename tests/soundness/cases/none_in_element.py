"""Elements that all have None in one position are taken for no elements at all."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


class NoneInElement(Protocol):
    elected: bool
    leader: Node | None

    def init(self) -> None:
        self.elected = False
        self.leader = None

    @action
    def elect(self) -> None:
        self.elected = True

    @invariant
    def safe(self) -> bool:
        return (self.elected, self.leader) not in {(True, None)}


MODELS = [Model(name="three", protocol=NoneInElement, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=NoneInElement, of=NoneInElement, instances=MODELS)]
