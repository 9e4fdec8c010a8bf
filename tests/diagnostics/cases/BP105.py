"""Time in seconds has no end of values between any two."""

from __future__ import annotations

from ballotproof.spec.lang import Map, Model, Protocol, Sort, TotalOrder, action, fill


class Server(Sort):
    """A member of the cluster."""


class Term(TotalOrder):
    """The number of an election."""


class Logs(Protocol):
    log: Map[Server, float]

    def init(self) -> None:
        self.log = fill(Server, 0)

    @action
    def append(self, s: Server, t: Term) -> None:
        self.log[s] = self.log[s] + 1


MODEL = Model(name="2 servers", protocol=Logs, sizes={Server: 2, Term: 2})
