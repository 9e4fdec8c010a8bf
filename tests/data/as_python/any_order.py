"""Each node keeps the votes that it has heard in the order of their arrival, for its operator."""

from ballotproof import Cluster, Durable, Model, Node, Sort, invariant, record


class Id(Sort, prefix="n"): ...


class Value(Sort): ...


@record
class Vote:
    value: Value


class Voter(Node[Id, Vote, Value]):
    vote: Durable[Value | None] = None
    heard: dict[Id, Value] = {}
    recent: tuple[Value, ...] = ()

    def on_request(self, request: Value) -> None:
        if self.vote is None:
            self.vote = request
            self.broadcast(Vote(request))

    def on_message(self, sender: Id, message: Vote) -> None:
        self.heard[sender] = message.value
        self.recent = ()
        for value in self.heard.values():
            self.recent += (value,)


class Voters(Cluster[Voter]):
    @invariant
    def heard_true(self) -> bool:
        return all(self.nodes[a].vote == v for n in Id for a, v in self.nodes[n].heard.items())


MODELS = [Model(name="two", protocol=Voters, sizes={Id: 2, Value: 2})]
