"""What an anonymous function does deserves a name."""

from __future__ import annotations

from ballotproof.spec.lang import Map, Model, Protocol, Sort, action, fill, require


class Server(Sort):
    """A member of the cluster."""


class Election(Protocol):
    votes: Map[Server, int]
    leader: Server | None

    def init(self) -> None:
        self.votes = fill(Server, 0)
        self.leader = None

    @action
    def elect(self, s: Server) -> None:
        ahead = [lambda r: self.votes[r] <= self.votes[s]][0]
        require(all(ahead(r) for r in Server))
        self.leader = s


MODEL = Model(name="3 servers", protocol=Election, sizes={Server: 3})
