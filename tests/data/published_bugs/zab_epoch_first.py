"""Zab, with whole histories in its messages.

Source: Apache ZooKeeper, ZOOKEEPER-4643.

Avoided here: a follower stores its new current epoch before the leader's history. After a crash
in between, its old history looks the most recent.
"""

from ballotproof import (
    Cluster,
    Const,
    Durable,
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
class Lead: ...


@record
class Write:
    value: Value


@record
class NewEpoch:
    epoch: int


@record
class Sync:
    epoch: int
    history: tuple[Value, ...]


@record
class AckEpoch:
    epoch: int
    state: Sync


@record
class Ack:
    epoch: int
    length: int


Message = NewEpoch | AckEpoch | Sync | Ack


class Peer(Node[Id, Message, Sync]):
    accepted_epoch: Durable[int] = 0
    current_epoch: Durable[int] = 0
    history: Durable[tuple[Value, ...]] = ()
    unwritten: Sync | None = None  # a new leader's history, on its way to the disk
    epoch: int = 0  # the one that it leads, or tries to
    best: Sync | None = None  # during discovery
    proposal: Sync | None = None  # after discovery
    replies: frozenset[Id] = frozenset()

    def on_request(self, request: Lead | Write) -> None:
        if isinstance(request, Lead):
            self.accepted_epoch += 1
            self.epoch = self.accepted_epoch
            self.best = Sync(self.current_epoch, self.history)
            self.proposal = None
            self.replies = frozenset({self.me})
            self.broadcast(NewEpoch(self.epoch))
        elif self.proposal is not None:
            self.propose(self.proposal.history + (request.value,))

    def propose(self, history: tuple[Value, ...]) -> None:
        self.best = None
        self.proposal = Sync(self.epoch, history)
        self.replies = frozenset()
        self.broadcast(Sync(self.epoch, history))

    def on_message(self, sender: Id, m: Message) -> None:
        if isinstance(m, NewEpoch) and m.epoch > self.accepted_epoch:
            self.accepted_epoch = m.epoch
            self.send(sender, AckEpoch(m.epoch, Sync(self.current_epoch, self.history)))
        elif isinstance(m, AckEpoch) and m.epoch == self.epoch and self.best is not None:
            self.replies |= {sender}
            if (m.state.epoch, len(m.state.history)) > (self.best.epoch, len(self.best.history)):
                self.best = m.state
            if 2 * len(self.replies) > len(Id):
                self.propose(self.best.history)
        elif isinstance(m, Sync) and m.epoch >= self.accepted_epoch:
            self.accepted_epoch = m.epoch
            if m.epoch > self.current_epoch:
                self.unwritten = m
                self.set_timer("disk")
            elif self.unwritten is None and len(m.history) >= len(self.history):
                self.write(m)
        elif isinstance(m, Ack) and m.epoch == self.epoch and self.proposal is not None:
            if m.length == len(self.proposal.history):
                self.replies |= {sender}
                if 2 * len(self.replies) > len(Id):
                    self.output(self.proposal)

    def write(self, m: Sync) -> None:
        self.current_epoch = m.epoch
        self.history = m.history
        self.broadcast(Ack(m.epoch, len(m.history)))

    def on_timeout(self, timer: str) -> None:
        if self.unwritten is not None and self.unwritten.epoch == self.accepted_epoch:
            self.write(self.unwritten)
        self.unwritten = None


class Group(Cluster[Peer]):
    max_epoch = Const[int]()
    max_log = Const[int]()

    @invariant
    def one_history(self) -> bool:
        """Of two committed histories, one is a prefix of the other."""
        return all(
            a.history[: len(b.history)] == b.history[: len(a.history)]
            for _, a in self.outputs
            for _, b in self.outputs
        )

    @constraint
    def short_run(self) -> bool:
        return all(
            m.epoch <= self.max_epoch
            and (not isinstance(m, Sync) or len(m.history) <= self.max_log)
            for _, _, m in self.sent
        )


BOUNDS = {"max_epoch": 2, "max_log": 1}
MODELS = [Model(name="3 peers", protocol=Group, sizes={Id: 3, Value: 2}, constants=BOUNDS)]
