"""Starter: say here what it is for."""

from __future__ import annotations

from ballotproof import Map, Model, Protocol, Sort, action, fill, invariant, require


class Node(Sort):
    """Whoever takes part."""


class Starter(Protocol):
    """One node after another goes inside."""

    inside: Map[Node, bool]

    def init(self) -> None:
        self.inside = fill(Node, False)

    @action
    def enter(self, n: Node) -> None:
        """What may happen, and when."""
        require(not any(self.inside[m] for m in Node))
        self.inside[n] = True

    @action
    def leave(self, n: Node) -> None:
        require(self.inside[n])
        self.inside[n] = False

    @invariant
    def one_inside(self) -> bool:
        """What must always be true."""
        return sum(1 for n in Node if self.inside[n]) <= 1


MODELS = [Model(name="3 nodes", protocol=Starter, sizes={Node: 3})]
