"""The name still refers to the old list when the entry is appended."""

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
    def append(self, s: Server, t: Term) -> None:
        log = self.log[s]
        self.log[s] = []
        log.append(t)


MODEL = Model(name="2 servers", protocol=Logs, sizes={Server: 2, Term: 2})
