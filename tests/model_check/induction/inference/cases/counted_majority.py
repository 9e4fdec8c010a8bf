"""A majority is counted, as papers say it."""

from __future__ import annotations

from ballotproof.spec.lang import Map, Model, Protocol, Set, Sort, action, fill, invariant, require


class Node(Sort):
    pass


class Value(Sort):
    pass


class CountedMajority(Protocol):
    choice: Map[Node, Value | None]
    won: Set[Value]

    def init(self) -> None:
        self.choice = fill(Node, None)
        self.won = Set()

    @action
    def choose(self, n: Node, v: Value) -> None:
        require(self.choice[n] is None)
        self.choice[n] = v

    @action
    def declare(self, v: Value) -> None:
        require(2 * sum(1 for n in Node if self.choice[n] == v) > len(Node))
        self.won.add(v)

    @invariant
    def agreement(self) -> bool:
        return all(v == w for v in self.won for w in self.won)


MODELS = [Model(name="small", protocol=CountedMajority, sizes={Node: 3, Value: 2})]
