"""Two votes decide: unsafe from 4 nodes on, although the model holds."""

from __future__ import annotations

from ballotproof.spec.lang import Map, Model, Protocol, Set, Sort, action, fill, invariant, require


class Node(Sort):
    pass


class Value(Sort):
    pass


class TwoSuffice(Protocol):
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
        require(sum(1 for n in Node if self.choice[n] == v) >= 2)
        self.won.add(v)

    @invariant
    def agreement(self) -> bool:
        return all(v == w for v in self.won for w in self.won)


MODELS = [Model(name="small", protocol=TwoSuffice, sizes={Node: 3, Value: 2})]
