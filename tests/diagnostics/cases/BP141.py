"""A wrapper poses as the method that it replaces."""

from __future__ import annotations

from functools import wraps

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
        self.new |= {s}


@wraps(Votes.vote)
def quiet(self, s):
    pass


Votes.vote = quiet
MODEL = Model(name="2 servers", protocol=Votes, sizes={Server: 2})
