"""Both servers would have the same list, and so both would get the entry."""

from __future__ import annotations

from ballotproof.spec.lang import Map, Model, Protocol, Sort, TotalOrder, action, fill


class Server(Sort):
    """A member of the cluster."""


class Term(TotalOrder):
    """The number of an election."""


class Logs(Protocol):
    log: Map[Server, list[Term]]

    def init(self) -> None:
        self.log = fill(Server, [])

    @action
    def append(self, s: Server, r: Server, t: Term) -> None:
        self.log[s] = self.log[r]
        self.log[s].append(t)


MODEL = Model(name="2 servers", protocol=Logs, sizes={Server: 2, Term: 2})
