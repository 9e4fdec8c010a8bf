"""One field is computed from another that has no value yet."""

from __future__ import annotations

from ballotproof.spec.lang import Model, Protocol, Sort, action


class Server(Sort):
    """A member of the cluster."""


class Votes(Protocol):
    old: frozenset[Server]
    new: frozenset[Server]

    def init(self) -> None:
        self.old = self.new
        self.new = frozenset()

    @action
    def vote(self, s: Server) -> None:
        self.new |= {s}


MODEL = Model(name="2 servers", protocol=Votes, sizes={Server: 2})
