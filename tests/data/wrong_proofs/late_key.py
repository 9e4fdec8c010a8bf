"""A count starts from another number if its key is new, but `+=` has added the key by then."""

from collections import defaultdict

from ballotproof import Cluster, Model, Node, Sort, constraint, invariant, record


class Id(Sort, prefix="n"): ...


@record
class Hello: ...


class Peer(Node[Id, Hello]):
    heard: frozenset[Id] = frozenset()
    counts: dict[Id, int] = defaultdict(int)

    def on_request(self, request: bool) -> None:
        self.broadcast(Hello())

    def on_message(self, sender: Id, message: Hello) -> None:
        self.heard |= {sender}
        if all(x in self.heard for x in Id):
            self.counts[sender] += 1 if sender in self.counts else 5


class Peers(Cluster[Peer]):
    @constraint
    def few(self) -> bool:
        return all(x < 7 for n in Id for x in self.nodes[n].counts.values())

    @invariant
    def at_least_five(self) -> bool:
        return all(x >= 5 for n in Id for x in self.nodes[n].counts.values())


MODELS = [Model(name="three", protocol=Peers, sizes={Id: 3})]
