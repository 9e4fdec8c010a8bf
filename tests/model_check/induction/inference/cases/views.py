"""Consensus by views; a leader reads the last stamps of a quorum at once."""

from __future__ import annotations

from ballotproof.spec.lang import (
    Map,
    Model,
    Protocol,
    QuorumOf,
    Set,
    Sort,
    TotalOrder,
    action,
    fill,
    invariant,
    record,
    require,
)


class Node(Sort):
    pass


class Value(Sort):
    pass


class View(TotalOrder):
    pass


class Quorum(QuorumOf[Node]):
    pass


@record
class Offer:
    view: View
    value: Value


@record
class Stamp:
    node: Node
    view: View
    value: Value


class Views(Protocol):
    view: Map[Node, View]
    offers: Set[Offer]
    stamps: Set[Stamp]

    def init(self) -> None:
        self.view = fill(Node, View.first())
        self.offers = Set()
        self.stamps = Set()

    @action
    def move(self, n: Node, w: View) -> None:
        require(w > self.view[n])
        self.view[n] = w

    @action
    def offer(self, w: View, v: Value, q: Quorum) -> None:
        require(all(self.view[n] == w for n in q) and not any(o.view == w for o in self.offers))
        seen = frozenset(s for s in self.stamps if s.node in q)
        require(not seen or any(s.value == v and all(t.view <= s.view for t in seen) for s in seen))
        self.offers.add(Offer(w, v))

    @action
    def stamp(self, n: Node, o: Offer) -> None:
        require(o in self.offers)
        require(o.view == self.view[n])
        self.stamps.add(Stamp(n, o.view, o.value))

    def chosen(self, v: Value) -> bool:
        return any(all(Stamp(n, w, v) in self.stamps for n in q) for q in Quorum for w in View)

    @invariant
    def agreement(self) -> bool:
        return all(v == u for v in Value for u in Value if self.chosen(v) and self.chosen(u))


MODELS = [Model(name="small", protocol=Views, sizes={Node: 3, Value: 2, View: 3})]
