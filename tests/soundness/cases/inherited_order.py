"""A total order inherits the reverse comparison from a mixin."""

from __future__ import annotations

from ballotproof.spec.lang import *


class Reversed:
    def __lt__(self, other: Term) -> bool:
        return self.index > other.index


class Term(Reversed, TotalOrder):
    """Compared the other way round."""


class InheritedOrder(Protocol):
    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def finish(self) -> None:
        self.done = True

    @invariant
    def safe(self) -> bool:
        return all(not t < Term.first() for t in Term)


MODELS = [Model(name="three", protocol=InheritedOrder, sizes={Term: 3})]
PROOFS = [Proof(name="any size", protocol=InheritedOrder, of=InheritedOrder, instances=MODELS)]
