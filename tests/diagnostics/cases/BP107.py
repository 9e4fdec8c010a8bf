"""A Bag can only be a whole field."""

from __future__ import annotations

from ballotproof.spec.lang import Bag, Map, Model, Protocol, Sort, action, fill


class Server(Sort):
    """A member of the cluster."""


class Election(Protocol):
    votes: Map[Server, Bag[Server]]

    def init(self) -> None:
        self.votes = fill(Server, Bag())

    @action
    def vote(self, s: Server, candidate: Server) -> None:
        self.votes[candidate].add(s)


MODEL = Model(name="3 servers", protocol=Election, sizes={Server: 3})
