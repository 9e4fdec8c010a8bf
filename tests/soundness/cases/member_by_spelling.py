"""A value pattern is spelt like the last member, and is another one."""

from __future__ import annotations

from enum import Enum

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


class Color(Enum):
    RED = 0
    GREEN = 1


class MemberBySpelling(Protocol):
    done: bool
    GREEN = Color.RED

    def init(self) -> None:
        self.done = False

    @action
    def step(self, n: Node) -> None:
        match Color.GREEN:
            case Color.RED:
                return
            case self.GREEN:
                return
        self.done = True

    @invariant
    def safe(self) -> bool:
        return not self.done


MODELS = [Model(name="three", protocol=MemberBySpelling, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=MemberBySpelling, of=MemberBySpelling, instances=MODELS)]
