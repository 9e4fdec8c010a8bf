"""Kafka's replication, with every broker in the in-sync set and leaders in rotation.

Bug: a restarted follower truncates to its high watermark, which lags. Source: KIP-101.

Needs 2 nodes.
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
class Failover: ...


@record
class Entry:
    slot: int
    value: Value


@record
class Data:
    epoch: int
    log: tuple[Value, ...]
    mark: int


@record
class Fetch:
    epoch: int
    offset: int


Message = Data | Fetch


class Kafka(Node[Id, Message, Entry]):
    epoch: Durable[int] = 0
    log: Durable[tuple[Value, ...]] = ()
    synced: Durable[int] = 0  # the epoch of the leader that the log came from
    mark: Durable[int] = 0
    offsets: dict[Id, int] = {}

    def leads(self) -> bool:
        return sorted(Id)[self.epoch % len(Id)] == self.me

    def on_start(self) -> None:
        if not self.leads():
            self.log = self.log[: self.mark]  # BUG

    def on_request(self, request: Put | Failover) -> None:
        if isinstance(request, Failover):
            self.epoch += 1
            self.offsets = {}
        elif self.leads():
            self.log += (request.value,)
            self.broadcast(Data(self.epoch, self.log, self.mark))

    def on_message(self, sender: Id, m: Message) -> None:
        if isinstance(m, Data) and m.epoch >= self.epoch and sender != self.me:
            if m.epoch > self.synced or len(m.log) > len(self.log):
                self.log = m.log
            self.epoch = m.epoch
            self.synced = m.epoch
            self.mark = max(self.mark, m.mark)
            self.send(sender, Fetch(m.epoch, len(self.log)))
        elif isinstance(m, Fetch) and m.epoch == self.epoch:
            self.offsets[sender] = m.offset
            self.offsets[self.me] = len(self.log)
            limit = min(self.offsets.get(n, 0) for n in Id)
            while self.mark < limit:
                self.output(Entry(self.mark, self.log[self.mark]))
                self.mark += 1


class KafkaCluster(Cluster[Kafka]):
    @invariant
    def agreement(self) -> bool:
        return all(a == b for _, a in self.outputs for _, b in self.outputs if a.slot == b.slot)

    @constraint
    def small(self) -> bool:
        return all(self.nodes[n].epoch <= 1 and len(self.nodes[n].log) <= 2 for n in Id)


MODELS = [
    Model(
        name="small",
        protocol=KafkaCluster,
        sizes={Id: 3, Value: 2},
        expect=Holds(),
    )
]
