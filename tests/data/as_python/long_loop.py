"""A loop of 100 rounds, in a static method."""
from ballotproof import Cluster, Model, Node, Sort, invariant


class Id(Sort, prefix="s"): ...


class Backoff(Node[Id, bool, int]):
    def on_request(self, request: bool) -> None:
        self.broadcast(request)

    def on_message(self, sender: Id, message: bool) -> None:
        self.output(self.count_ticks(1000))

    @staticmethod
    def count_ticks(delay_ms: int) -> int:
        ticks = 0
        while delay_ms > 0:
            delay_ms -= 10
            ticks += 1
        return ticks


class Backoffs(Cluster[Backoff]):
    @invariant
    def hundred(self) -> bool:
        return all(x == 100 for _, x in self.outputs)


MODELS = [Model(name="two", protocol=Backoffs, sizes={Id: 2})]
