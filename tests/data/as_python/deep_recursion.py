"""A handler that calls itself more often than a translated loop may run."""

from ballotproof import Cluster, Holds, Model, Node, TotalOrder, invariant, record


class Id(TotalOrder): ...


@record
class Go: ...


class Counter(Node[Id, int, int]):
    reached: int = 0

    def on_request(self, request: Go) -> None:
        self.count_from(0)

    def count_from(self, i: int) -> None:
        if i >= 40:
            self.reached = i
            return
        self.count_from(i + 1)


class Counters(Cluster[Counter]):
    @invariant
    def counts_to_the_end(self) -> bool:
        return all(self.nodes[p].reached in (0, 40) for p in Id)


MODELS = [Model(name="two nodes", protocol=Counters, sizes={Id: 2}, expect=Holds())]
