"""Which candidate comes first depends on the order of a set."""

from __future__ import annotations

from ballotproof.spec.lang import Model, Protocol, Sort, action, require


class Server(Sort):
    """A member of the cluster."""


class Election(Protocol):
    leader: Server | None

    def init(self) -> None:
        self.leader = None

    @action
    def elect(self, s: Server) -> None:
        self.leader = next(r for r in Server if r != s)


MODEL = Model(name="3 servers", protocol=Election, sizes={Server: 3})
