"""A class pattern names one field by position and by keyword."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


@record
class Vote:
    ballot: int


class FieldTwiceInPattern(Protocol):
    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def step(self, n: Node) -> None:
        match Vote(1):
            case Vote(1, ballot=1):
                pass

    @invariant
    def safe(self) -> bool:
        return not self.done


MODELS = [Model(name="three", protocol=FieldTwiceInPattern, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=FieldTwiceInPattern, of=FieldTwiceInPattern, instances=MODELS)]
