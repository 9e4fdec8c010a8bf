"""An `InitVar` takes the first positional argument of a record."""

from __future__ import annotations

from dataclasses import InitVar

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


@record
class Vote:
    hint: InitVar[int] = 0
    ballot: int = 0


class InitOnlyField(Protocol):
    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def finish(self) -> None:
        self.done = True

    @invariant
    def safe(self) -> bool:
        return Vote(1).ballot == 1


MODELS = [Model(name="three", protocol=InitOnlyField, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=InitOnlyField, of=InitOnlyField, instances=MODELS)]
