"""A register that is written once, with servers and clients as roles."""

from ballotproof import Cluster, Durable, Model, Node, Sort, invariant, record


class Server(Sort, prefix="s"): ...


class Client(Sort, prefix="c"): ...


@record
class Claim: ...


@record
class Granted: ...


class Owner(Node[Server, Claim | Granted]):
    owner: Durable[Client | None] = None

    def on_message(self, sender: Client, message: Claim) -> None:
        if self.owner is None:
            self.owner = sender
            self.send(sender, Granted())


class Claimant(Node[Client, Claim | Granted]):
    owned: frozenset[Server] = frozenset()

    def on_start(self) -> None:
        for server in Server:
            self.send(server, Claim())

    def on_message(self, sender: Server, message: Granted) -> None:
        self.owned |= {sender}


class Claims(Cluster[Owner, Claimant]):
    @invariant
    def one_owner(self) -> bool:
        return all(
            a == b for a in Client for b in Client if self.nodes[a].owned & self.nodes[b].owned
        )


MODELS = [Model(name="1 + 2", protocol=Claims, sizes={Server: 1, Client: 2})]
