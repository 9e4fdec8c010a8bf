"""A set is changed under one of its two names."""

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
        heard = {x for x in self.new}
        with_me = heard
        with_me |= {s}
        self.old = frozenset(heard)


MODEL = Model(name="2 servers", protocol=Votes, sizes={Server: 2})
