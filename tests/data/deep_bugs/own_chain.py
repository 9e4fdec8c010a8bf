"""Chain replication, in which a server may bypass a failed middle server.

Bug: the new successor gets new updates without those that it missed. Seeded, not a reported
bug: it omits the resending in van Renesse and Schneider, "Chain Replication for Supporting High
Throughput and Availability" (2004).

Needs 3 nodes.
"""

from ballotproof import (
    Cluster,
    Durable,
    Holds,
    Model,
    Node,
    Sort,
    TotalOrder,
    constraint,
    invariant,
    record,
)


class Id(TotalOrder, prefix="n"): ...


class Value(Sort): ...


@record
class Put:
    value: Value


@record
class Bypass: ...


@record
class Update:
    number: int
    value: Value


@record
class Link:
    number: int


Message = Update | Link


class Chain(Node[Id, Message]):
    log: Durable[tuple[Value, ...]] = ()
    last: Durable[int] = 0
    skipped: Durable[int] = 0

    def successor(self) -> int:
        return sum(1 for n in Id if n <= self.me) + self.skipped

    def store(self, value: Value) -> None:
        self.log += (value,)
        self.last += 1
        if self.successor() < len(Id):
            self.send(sorted(Id)[self.successor()], Update(self.last, value))

    def on_request(self, request: Put | Bypass) -> None:
        if isinstance(request, Put):
            if self.me == Id.first():
                self.store(request.value)
        elif self.successor() + 1 < len(Id):
            self.skipped += 1
            self.send(sorted(Id)[self.successor()], Link(self.last))

    def on_message(self, sender: Id, m: Message) -> None:
        if isinstance(m, Link):
            self.last = max(self.last, m.number)  # BUG: should fetch the gap
        elif m.number == self.last + 1:
            self.store(m.value)


class ChainCluster(Cluster[Chain]):
    @invariant
    def prefix_of_head(self) -> bool:
        head = self.nodes[Id.first()].log
        return all(self.nodes[n].log == head[: len(self.nodes[n].log)] for n in Id)

    @constraint
    def small(self) -> bool:
        return all(self.nodes[n].last <= 2 for n in Id)


MODELS = [
    Model(
        name="small",
        protocol=ChainCluster,
        sizes={Id: 3, Value: 2},
        expect=Holds(),
    )
]
