"""A guard makes a step impossible; an exception would stop the program instead."""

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
        if self.leader is not None:
            raise ValueError
        self.leader = s


MODEL = Model(name="3 servers", protocol=Election, sizes={Server: 3})
