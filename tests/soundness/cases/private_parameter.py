"""Python renames a parameter that begins with two underscores."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


class PrivateParameter(Protocol):
    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def step(self, __on: bool) -> None:
        self.done = __on

    @invariant
    def safe(self) -> bool:
        return not self.done


MODELS = [Model(name="three", protocol=PrivateParameter, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=PrivateParameter, of=PrivateParameter, instances=MODELS)]
