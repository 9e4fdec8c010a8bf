"""A recursion is deeper than can be expanded."""

from __future__ import annotations

from ballotproof.spec.lang import Model, Protocol, action, recursive


class Log(Protocol):
    log: tuple[int, ...]

    def init(self) -> None:
        self.log = (1, 2)

    @recursive(depth=1000)
    def total(self, log: tuple[int, ...]) -> int:
        return log[0] + self.total(log[1:]) if log else 0

    @action
    def compact(self) -> None:
        self.log = (self.total(self.log),)


MODEL = Model(name="a log", protocol=Log)
