"""`or` chooses between two sets."""

from __future__ import annotations

from ballotproof.spec.lang import Model, Protocol, Sort, action


class Server(Sort):
    """A member of the cluster."""


class Votes(Protocol):
    old: frozenset[Server]
    new: frozenset[Server]

    def init(self) -> None:
        self.old = frozenset()
        self.new = frozenset()

    @action
    def vote(self, s: Server) -> None:
        if (self.new or s in self.old) == (s in self.new):
            self.old = self.new


MODEL = Model(name="2 servers", protocol=Votes, sizes={Server: 2})
