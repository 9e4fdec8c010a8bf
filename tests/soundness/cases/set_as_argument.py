"""A `Set(...)` is passed for a frozenset, and is not equal to one."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


class SetAsArgument(Protocol):
    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def finish(self) -> None:
        self.done = True

    def is_empty(self, nodes: frozenset[Node]) -> bool:
        return nodes == frozenset()

    @invariant
    def safe(self) -> bool:
        return self.is_empty(Set())


MODELS = [Model(name="three", protocol=SetAsArgument, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=SetAsArgument, of=SetAsArgument, instances=MODELS)]
