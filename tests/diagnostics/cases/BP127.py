"""A change in the middle of an expression is easily overlooked."""

from __future__ import annotations

from ballotproof.spec.lang import Map, Model, Protocol, Sort, action, fill


class Server(Sort):
    """A member of the cluster."""


class Numbers(Protocol):
    next_number: int
    number: Map[Server, int]

    def init(self) -> None:
        self.next_number = 0
        self.number = fill(Server, 0)

    @action
    def draw(self, s: Server) -> None:
        self.number[s] = max(1 + self.fresh() for _ in Server)

    def fresh(self) -> int:
        self.next_number += 1
        return self.next_number


MODEL = Model(name="2 servers", protocol=Numbers, sizes={Server: 2})
