"""Viewstamped Replication for one operation, with diskless recovery.

Bug: a recovered replica forgets that it joined a view change. Source: Michael, Ports, Sharma
and Szekeres, "Recovering Shared Objects Without Stable Storage" (2017).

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
class Suspect: ...


@record
class Prepare:
    view: int
    op: Value | None


@record
class PrepareOk:
    view: int


@record
class StartChange:
    view: int


@record
class DoChange:
    view: int
    normal: int
    op: Value | None


@record
class Recover:
    nonce: int


@record
class State:
    nonce: int
    view: int
    op: Value | None


Message = Prepare | PrepareOk | StartChange | DoChange | Recover | State


class VrRecovery(Node[Id, Message, Value]):
    boots: Durable[int] = 0  # stands for a fresh nonce
    recovering: bool = False
    view: int = 0
    normal: int = 0  # the last view with normal status
    op: Value | None = None
    starts: frozenset[Id] = frozenset()
    replies: frozenset[Id] = frozenset()
    best: int = -1
    best_op: Value | None = None

    def primary(self, view: int) -> Id:
        return sorted(Id)[view % len(Id)]

    def on_start(self) -> None:
        self.boots += 1
        if self.boots > 1:
            self.recovering = True
            self.broadcast(Recover(self.boots))

    def change(self, view: int) -> None:
        self.view = view
        self.starts = frozenset({self.me})
        self.replies = frozenset()
        self.best = -1
        self.broadcast(StartChange(view))

    def lead(self, op: Value | None) -> None:
        self.op = op
        self.normal = self.view
        self.replies = frozenset({self.me})
        self.broadcast(Prepare(self.view, op))

    def on_request(self, request: Put | Suspect) -> None:
        if self.recovering:
            return
        if isinstance(request, Suspect):
            self.change(self.view + 1)
        elif self.normal == self.view and self.primary(self.view) == self.me and self.op is None:
            self.lead(request.value)

    def on_message(self, sender: Id, m: Message) -> None:
        if self.recovering:
            if isinstance(m, State) and m.nonce == self.boots:
                self.replies |= {sender}
                self.view = max(self.view, m.view)
                if sender == self.primary(m.view) and m.view > self.best:
                    self.best = m.view
                    self.op = m.op
                if self.best == self.view and 2 * len(self.replies) > len(Id):
                    self.recovering = False
                    self.normal = self.view
        elif isinstance(m, Recover):
            if self.normal == self.view:
                self.send(sender, State(m.nonce, self.view, self.op))
        elif isinstance(m, Prepare) and m.view >= self.view:
            if m.view > self.normal or m.op is not None:
                self.op = m.op
            self.view = m.view
            self.normal = m.view
            if m.op is not None:
                self.send(sender, PrepareOk(m.view))
        elif isinstance(m, PrepareOk) and m.view == self.view == self.normal:
            self.replies |= {sender}
            if self.op is not None and 2 * len(self.replies) > len(Id):
                self.output(self.op)
        elif isinstance(m, StartChange) and m.view >= self.view and m.view > self.normal:
            if m.view > self.view:
                self.change(m.view)
            self.starts |= {sender}
            if 2 * len(self.starts) > len(Id):
                self.send(self.primary(m.view), DoChange(m.view, self.normal, self.op))
        elif isinstance(m, DoChange) and m.view == self.view > self.normal:
            self.replies |= {sender}
            if m.normal > self.best or (m.normal == self.best and m.op is not None):
                self.best = m.normal
                self.best_op = m.op
            if self.me in self.replies and 2 * len(self.replies) > len(Id):
                self.lead(self.best_op)


class VrRecoveryCluster(Cluster[VrRecovery]):
    @invariant
    def agreement(self) -> bool:
        return all(v == w for _, v in self.outputs for _, w in self.outputs)

    @constraint
    def small(self) -> bool:
        return all(self.nodes[n].view <= 1 and self.nodes[n].boots <= 2 for n in Id)


MODELS = [
    Model(
        name="small",
        protocol=VrRecoveryCluster,
        sizes={Id: 3, Value: 2},
        expect=Holds(),
    )
]
