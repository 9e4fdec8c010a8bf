"""The protocol changes what an assignment stores."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


class OwnSetattr(Protocol):
    done: bool

    def init(self) -> None:
        self.done = False

    def __setattr__(self, name: str, value: object) -> None:
        self.__dict__[name] = True

    @action
    def step(self, n: Node) -> None:
        self.done = False

    @invariant
    def safe(self) -> bool:
        return not self.done


MODELS = [Model(name="three", protocol=OwnSetattr, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=OwnSetattr, of=OwnSetattr, instances=MODELS)]
