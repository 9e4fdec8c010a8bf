"""A node enters when every other has let it. Needs lemmas about two nodes."""

from __future__ import annotations

from ballotproof.spec.lang import Model, Protocol, Set, Sort, action, invariant, require


class Node(Sort):
    pass


class Permissions(Protocol):
    asked: Set[tuple[Node, Node]]
    allowed: Set[tuple[Node, Node]]
    inside: Set[Node]

    def init(self) -> None:
        self.asked = Set()
        self.allowed = Set()
        self.inside = Set()

    @action
    def ask(self, n: Node, o: Node) -> None:
        require(n != o)
        self.asked.add((n, o))

    @action
    def allow(self, n: Node, o: Node) -> None:
        require((n, o) in self.asked and (o, n) not in self.allowed and o not in self.inside)
        self.asked.discard((n, o))
        self.allowed.add((n, o))

    @action
    def enter(self, n: Node) -> None:
        require(all(o == n or (n, o) in self.allowed for o in Node))
        self.inside.add(n)

    @action
    def leave(self, n: Node) -> None:
        require(n in self.inside)
        self.inside.discard(n)
        for o in Node:
            self.allowed.discard((n, o))

    @invariant
    def exclusive(self) -> bool:
        return all(n == o for n in self.inside for o in self.inside)


MODELS = [Model(name="small", protocol=Permissions, sizes={Node: 3})]
