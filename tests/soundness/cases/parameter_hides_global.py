"""A keyword-only parameter of a property hides a global."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


limit = 1


class ParameterHidesGlobal(Protocol):
    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def finish(self) -> None:
        self.done = True

    @invariant
    def safe(self, *, limit: int = 0) -> bool:
        return limit > 0


MODELS = [Model(name="three", protocol=ParameterHidesGlobal, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=ParameterHidesGlobal, of=ParameterHidesGlobal, instances=MODELS)]
