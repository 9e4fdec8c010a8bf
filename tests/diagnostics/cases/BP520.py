"""An assertion that can fail is an error; a guard would disable the step."""

from __future__ import annotations

from ballotproof.spec.lang import Model, Protocol, Sort, action


class Server(Sort):
    """A member of the cluster."""


class Election(Protocol):
    leader: Server | None

    def init(self) -> None:
        self.leader = None

    @action
    def elect(self, s: Server) -> None:
        assert self.leader is None
        self.leader = s


MODEL = Model(name="3 servers", protocol=Election, sizes={Server: 3})
