"""A later variable of a comprehension hides a global from the start."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


limit = 1


class UnboundInComprehension(Protocol):
    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def finish(self) -> None:
        self.done = True

    @invariant
    def safe(self) -> bool:
        return all(n == n for n in Node if limit > 0 for limit in range(2))


MODELS = [Model(name="three", protocol=UnboundInComprehension, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=UnboundInComprehension, of=UnboundInComprehension, instances=MODELS)]
