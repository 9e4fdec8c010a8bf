"""The multi-writer ABD register (Attiya, Bar-Noy, Dolev; Lynch, Shvartsman)."""

from dataclasses import dataclass

from ballotproof import (
    Model,
    Protocol,
    Sort,
    TotalOrder,
    action,
    constraint,
    invariant,
    require,
)


class Replica(Sort): ...


class Client(TotalOrder): ...


Stamp = tuple[int, Client]


@dataclass
class Op:
    phase: str  # "idle", "query" or "store"
    writing: bool
    stamp: Stamp
    heard: set[Replica]
    floor: Stamp  # history: the newest completed stamp when this operation began


class ABD(Protocol):
    stored: dict[Replica, Stamp]
    op: dict[Client, Op]
    completed: Stamp  # history: the newest stamp of a completed operation

    def init(self) -> None:
        zero = (0, Client.first())
        self.stored = dict.fromkeys(Replica, zero)
        self.op = {c: Op("idle", False, zero, set(), zero) for c in Client}
        self.completed = zero

    @action
    def invoke(self, c: Client, writing: bool) -> None:
        require(self.op[c].phase == "idle")
        self.op[c] = Op("query", writing, (0, Client.first()), set(), self.completed)

    @action
    def query(self, c: Client, r: Replica) -> None:
        op = self.op[c]
        require(op.phase == "query" and r not in op.heard)
        op.heard.add(r)
        op.stamp = max(op.stamp, self.stored[r])

    @action
    def choose(self, c: Client) -> None:
        op = self.op[c]
        require(op.phase == "query" and 2 * len(op.heard) > len(Replica))
        if op.writing:
            op.stamp = (op.stamp[0] + 1, c)
        op.phase = "store"
        op.heard = set()

    @action
    def store(self, c: Client, r: Replica) -> None:
        op = self.op[c]
        require(op.phase == "store" and r not in op.heard)
        self.stored[r] = max(self.stored[r], op.stamp)
        op.heard.add(r)

    @action
    def respond(self, c: Client) -> None:
        op = self.op[c]
        require(op.phase == "store" and 2 * len(op.heard) > len(Replica))
        self.completed = max(self.completed, op.stamp)
        op.phase = "idle"

    @constraint
    def few_writes(self) -> bool:
        return all(self.op[c].stamp[0] <= 2 for c in Client)

    @invariant
    def real_time_order(self) -> bool:
        """An operation is ordered after all that completed before it began; a write strictly."""
        return all(
            op.stamp > op.floor if op.writing else op.stamp >= op.floor
            for op in self.op.values()
            if op.phase == "store"
        )


MODELS = [Model(name="abd", protocol=ABD, sizes={Replica: 3, Client: 2})]
