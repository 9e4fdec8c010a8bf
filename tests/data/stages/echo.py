"""A node outputs a value once another has sent it back. Its comparison takes a moment."""

from ballotproof import Cluster, Model, Node, Sort, invariant


class Id(Sort): ...


class Value(Sort): ...


class Echo(Node[Id, tuple[Value, bool], Value]):
    def on_request(self, request: Value) -> None:
        for peer in Id:
            if peer != self.me:
                self.send(peer, (request, False))

    def on_message(self, sender: Id, message: tuple[Value, bool]) -> None:
        if message[1]:
            self.output(message[0])
        else:
            self.send(sender, (message[0], True))


class Echoes(Cluster[Echo]):
    @invariant
    def outputs_values(self) -> bool:
        return all(x in Value for _, x in self.outputs)


MODELS = [Model(name="two", protocol=Echoes, sizes={Id: 2, Value: 1})]
