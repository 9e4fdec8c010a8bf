"""Which server a search finds first depends on the order in which it looks."""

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
        require(self.lead_over(s) == 0)
        self.leader = s

    def lead_over(self, s: Server) -> int:
        for r in Server:
            if self.votes[r] > self.votes[s]:
                return self.votes[r] - self.votes[s]
        return 0


MODEL = Model(name="3 servers", protocol=Election, sizes={Server: 3})
