"""A constant function: the next node."""

from __future__ import annotations

from ballotproof.spec.lang import Const, Map, Model, Protocol, Sort, action, invariant


class Node(Sort):
    pass


class Constmap(Protocol):
    nxt = Const[Map[Node, Node]]()
    at: Node

    def init(self, n: Node) -> None:
        self.at = n

    @action
    def go(self) -> None:
        self.at = self.nxt[self.at]

    @invariant
    def t(self) -> bool:
        return self.at == self.at


MODELS = [Model(name="small", protocol=Constmap, sizes={Node: 2}, constants={"nxt": {1: 2, 2: 1}})]
