"""A lease that ends by a timer. A grantor waits three times as long as the lease lasts."""

from __future__ import annotations

from ballotproof import Cluster, Durable, Model, Node, Sort, constraint, invariant, record


class Id(Sort, prefix="s"):
    """A node."""


@record
class Ask:
    round: int


@record
class Grant:
    round: int


@record
class Campaign:
    pass


class Leaser(Node[Id, Ask | Grant, int]):
    max_drift_percent = 0
    max_pause_ms = 0
    round: Durable[int] = 0
    valid: bool = False  # the lease of this round has not run out
    leader: bool = False
    busy: bool = True
    grants: set[Id] = set()  # noqa: RUF012  # each node gets a copy

    def on_start(self) -> None:
        self.set_timer("guard", 600)  # it may have granted before the crash

    def on_request(self, request: Campaign) -> None:
        self.round += 1
        self.valid, self.leader, self.grants = True, False, set()
        self.set_timer("lease", 200)
        self.broadcast(Ask(self.round))

    def on_timeout(self, timer: str) -> None:
        if timer == "lease":
            self.valid = self.leader = False
        else:
            self.busy = False

    def on_message(self, sender: Id, message: Ask | Grant) -> None:
        if isinstance(message, Ask):
            if not self.busy:
                self.busy = True
                self.set_timer("guard", 600)
                self.send(sender, Grant(message.round))
        elif message.round == self.round and self.valid:
            self.grants.add(sender)
            if 2 * len(self.grants) > len(Id):
                self.leader = True
                self.output(self.round)


class Leases(Cluster[Leaser]):
    @invariant
    def one_holder(self) -> bool:
        return sum(1 for n in Id if self.nodes[n].leader) <= 1

    @constraint
    def few(self) -> bool:
        return all(self.nodes[n].round <= 1 for n in Id)


MODELS = [
    Model(name="3 nodes", protocol=Leases, sizes={Id: 3}, constants={"ticks_ms": frozenset({200})})
]
