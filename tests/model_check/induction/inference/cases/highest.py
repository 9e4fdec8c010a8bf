"""The greatest of a set is taken with max. Inductive as it stands."""

from __future__ import annotations

from ballotproof.spec.lang import Model, Protocol, Set, TotalOrder, action, invariant


class Round(TotalOrder):
    pass


class Highest(Protocol):
    seen: Set[Round]
    top: Round

    def init(self) -> None:
        self.seen = Set()
        self.top = Round.first()

    @action
    def see(self, r: Round) -> None:
        self.seen.add(r)
        self.top = max(x for x in self.seen)

    @invariant
    def is_top(self) -> bool:
        return all(r <= self.top for r in self.seen)


MODELS = [Model(name="small", protocol=Highest, sizes={Round: 3})]
