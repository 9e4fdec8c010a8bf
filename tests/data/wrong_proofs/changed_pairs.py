"""A loop over the neighbours in a list changes the item that it reads last."""

from itertools import pairwise

from ballotproof import Cluster, Model, Node, Sort, invariant, record


class Id(Sort, prefix="n"): ...


@record
class Hello: ...


class Peer(Node[Id, Hello, int]):
    heard: frozenset[Id] = frozenset()
    marks: list[int] = [0, 0, 0]

    def on_request(self, request: bool) -> None:
        self.broadcast(Hello())

    def on_message(self, sender: Id, message: Hello) -> None:
        self.heard |= {sender}
        if all(x in self.heard for x in Id):
            for _, mark in pairwise(self.marks):
                self.output(mark)
                self.marks[-1] = 9
            self.marks = [0, 0, 0]


class Peers(Cluster[Peer]):
    @invariant
    def only_zeros(self) -> bool:
        return all(x == 0 for _, x in self.outputs)


MODELS = [Model(name="three", protocol=Peers, sizes={Id: 3})]
