"""One statement would give two fields the same list."""

from __future__ import annotations

from ballotproof.spec.lang import Model, Protocol, action


class Log(Protocol):
    memory: list[int]
    disk: list[int]

    def init(self) -> None:
        self.memory = self.disk = []

    @action
    def flush(self) -> None:
        self.disk = list(self.memory)


MODEL = Model(name="one log", protocol=Log)
