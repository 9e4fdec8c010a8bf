"""The entries of a log are taken to be all the same."""

from __future__ import annotations

from ballotproof.spec.lang import Model, Protocol, action, the


class Log(Protocol):
    log: tuple[int, ...]

    def init(self) -> None:
        self.log = (1, 2)

    @action
    def compact(self) -> None:
        self.log = (the(self.log),)


MODEL = Model(name="a log", protocol=Log)
