"""Chandra-Toueg consensus with a rotating coordinator.

Bug: acknowledgements are counted, so a duplicate counts twice. Transplanted from the duplicate
votes in Scott et al., "Minimizing Faulty Executions of Distributed Systems" (2016).

Needs 5 nodes.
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
class Next:
    value: Value


@record
class Estimate:
    round: int
    stamp: int
    value: Value


@record
class Propose:
    round: int
    value: Value


@record
class Ack:
    round: int
    value: Value


Message = Estimate | Propose | Ack


class ChandraToueg(Node[Id, Message, Value]):
    round: Durable[int] = 0
    stamp: Durable[int] = 0
    estimate: Durable[Value | None] = None
    best: Estimate | None = None
    heard: frozenset[Id] = frozenset()
    acks: int = 0

    def on_request(self, request: Next) -> None:
        """Begin, or suspect the coordinator."""
        value = request.value if self.estimate is None else self.estimate
        self.estimate = value
        self.round += 1
        self.best = None
        self.heard = frozenset()
        self.acks = 0
        self.send(sorted(Id)[self.round % len(Id)], Estimate(self.round, self.stamp, value))

    def on_message(self, sender: Id, m: Message) -> None:
        if m.round != self.round:
            return
        if isinstance(m, Estimate) and self.stamp < m.round:
            self.heard |= {sender}
            if self.best is None or m.stamp > self.best.stamp:
                self.best = m
            if 2 * len(self.heard) > len(Id):
                self.stamp = m.round
                self.estimate = self.best.value
                self.acks = 1
                self.broadcast(Propose(m.round, self.best.value))
        elif isinstance(m, Propose) and sender != self.me:
            self.stamp = m.round
            self.estimate = m.value
            self.send(sender, Ack(m.round, m.value))
        elif isinstance(m, Ack) and self.acks > 0:
            self.acks += 1  # BUG
            if 2 * self.acks > len(Id):
                self.output(m.value)
                self.acks = 0


class ChandraTouegCluster(Cluster[ChandraToueg]):
    @invariant
    def agreement(self) -> bool:
        return all(v == w for _, v in self.outputs for _, w in self.outputs)

    @constraint
    def small(self) -> bool:
        return all(self.nodes[n].round <= 2 for n in Id)


MODELS = [
    Model(
        name="small",
        protocol=ChandraTouegCluster,
        sizes={Id: 3, Value: 2},
        expect=Holds(),
    )
]
