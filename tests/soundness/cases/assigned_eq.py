"""A record is given another `__eq__` after its class statement."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


@record
class Vote:
    ballot: int


Vote.__eq__ = lambda self, other: True


class AssignedEq(Protocol):
    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def finish(self) -> None:
        self.done = True

    @invariant
    def safe(self) -> bool:
        return Vote(1) != Vote(2)


MODELS = [Model(name="three", protocol=AssignedEq, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=AssignedEq, of=AssignedEq, instances=MODELS)]
