"""Zab's discovery and synchronization; each leader adds one transaction.

Bug: a follower stores its current epoch before the leader's history is on disk. Source:
ZOOKEEPER-4643.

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
class Lead:
    value: Value


@record
class NewEpoch:
    epoch: int


@record
class AckEpoch:
    epoch: int
    current: int
    log: tuple[Value, ...]


@record
class NewLeader:
    epoch: int
    log: tuple[Value, ...]


@record
class Ack:
    epoch: int


@record
class Commit:
    log: tuple[Value, ...]


Message = NewEpoch | AckEpoch | NewLeader | Ack


class Zab(Node[Id, Message, Commit]):
    accepted: Durable[int] = 0
    current: Durable[int] = 0
    log: Durable[tuple[Value, ...]] = ()
    pending: tuple[Value, ...] = ()
    leader: Id | None = None
    wanted: Value | None = None
    best: int = 0
    history: tuple[Value, ...] = ()
    joined: frozenset[Id] = frozenset()
    acks: frozenset[Id] = frozenset()

    def enter(self, epoch: int) -> None:
        self.accepted = epoch
        self.wanted = None
        self.leader = None
        self.history = ()
        self.acks = frozenset()

    def on_request(self, request: Lead) -> None:
        self.enter(self.accepted + 1)
        self.wanted = request.value
        self.best = self.current
        self.history = self.log
        self.joined = frozenset({self.me})
        self.broadcast(NewEpoch(self.accepted))

    def on_timeout(self, timer: str) -> None:
        if self.leader is not None:
            self.log = self.pending
            self.send(self.leader, Ack(self.current))

    def on_message(self, sender: Id, m: Message) -> None:
        if isinstance(m, NewEpoch) and m.epoch > self.accepted:
            self.enter(m.epoch)
            self.send(sender, AckEpoch(m.epoch, self.current, self.log))
        elif m.epoch != self.accepted:
            return
        elif isinstance(m, AckEpoch) and self.wanted is not None:
            self.joined |= {sender}
            if (m.current, len(m.log)) > (self.best, len(self.history)):
                self.best = m.current
                self.history = m.log
            if 2 * len(self.joined) > len(Id):
                self.history += (self.wanted,)
                self.wanted = None
                self.broadcast(NewLeader(m.epoch, self.history))
        elif isinstance(m, NewLeader):
            self.current = m.epoch  # BUG: belongs after the flush
            self.pending = m.log
            self.leader = sender
            self.set_timer("flush")
        elif isinstance(m, Ack) and len(self.history) > 0:
            self.acks |= {sender}
            if 2 * len(self.acks) > len(Id):
                self.output(Commit(self.history))


class ZabCluster(Cluster[Zab]):
    @invariant
    def total_order(self) -> bool:
        return all(
            a.log == b.log[: len(a.log)]
            for _, a in self.outputs
            for _, b in self.outputs
            if len(a.log) <= len(b.log)
        )

    @constraint
    def small(self) -> bool:
        return all(self.nodes[n].accepted <= 2 for n in Id)


MODELS = [
    Model(
        name="small",
        protocol=ZabCluster,
        sizes={Id: 3, Value: 2},
        expect=Holds(),
    )
]
