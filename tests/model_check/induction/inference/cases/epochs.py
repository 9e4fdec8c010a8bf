"""A lease is handed on with a higher epoch, over a network that repeats."""

from __future__ import annotations

from ballotproof.spec.lang import (
    Map,
    Model,
    Protocol,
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


class Epoch(TotalOrder):
    pass


@record
class Lease:
    node: Node
    epoch: Epoch


class Epochs(Protocol):
    epoch: Map[Node, Epoch]
    holds: Map[Node, bool]
    offers: Set[Lease]
    taken: Set[Lease]

    def init(self, first: Node) -> None:
        self.epoch = fill(Node, Epoch.first())
        self.holds = Map({n: n == first for n in Node})
        self.offers = Set()
        self.taken = Set()

    @action
    def offer(self, n: Node, to: Node, e: Epoch) -> None:
        require(self.holds[n] and e > self.epoch[n])
        self.holds[n] = False
        self.offers.add(Lease(to, e))

    @action
    def take(self, m: Lease) -> None:
        require(m in self.offers)
        require(m.epoch > self.epoch[m.node])
        self.epoch[m.node] = m.epoch
        self.holds[m.node] = True
        self.taken.add(m)

    @invariant
    def one_per_epoch(self) -> bool:
        return all(m.node == k.node for m in self.taken for k in self.taken if m.epoch == k.epoch)


MODELS = [Model(name="small", protocol=Epochs, sizes={Node: 3, Epoch: 4})]
