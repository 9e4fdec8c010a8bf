"""A node class whose identities have an order, so the model calls its nodes s0, s1, ..."""

from enum import Enum

from ballotproof import Cluster, Durable, Node, TotalOrder, record, require


class Server(TotalOrder): ...


class Role(Enum):
    FOLLOWER = 1
    LEADER = 2


@record
class Entry:
    author: Server
    role: Role


@record
class Append:
    count: int


@record
class Burst:
    count: int


@record
class Spin: ...


class Ledger(Node[Server, Burst]):
    log: Durable[list[Entry]] = []  # noqa: RUF012  # each node gets a copy
    received: int = 0

    def on_request(self, request: Append | Burst | Spin) -> None:
        while isinstance(request, Spin):
            self.received += 0
        if isinstance(request, Burst):
            for n in range(request.count):
                self.broadcast(Burst(request.count - n))
        else:
            for _ in range(request.count):
                self.log.append(Entry(self.me, Role.LEADER))
            require(len(self.log) != 13)
            self.output((len(self.log), self.log[0], self.log[0].author == self.me))

    def on_message(self, sender: Server, message: Burst) -> None:
        self.received += 1
        if message.count == 1:
            self.output(self.received)


class Ledgers(Cluster[Ledger]):
    def requests(self, node: Server) -> frozenset[Append]:
        return frozenset({Append(1)})
