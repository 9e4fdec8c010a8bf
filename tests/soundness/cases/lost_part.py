"""A tuple with None in it is in no set, but its other parts are evaluated."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


class LostPart(Protocol):
    done: bool
    leader: Node | None
    log: tuple[int, ...]
    votes: Set[tuple[Node, int]]

    def init(self) -> None:
        self.done = False
        self.leader = None
        self.log = ()
        self.votes = Set()

    @action
    def finish(self) -> None:
        self.done = True

    @invariant
    def safe(self) -> bool:
        return (self.leader, self.log[0]) not in self.votes


MODELS = [Model(name="three", protocol=LostPart, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=LostPart, of=LostPart, instances=MODELS)]
