"""Specifications with restarts, forged values and overridden handlers."""

HEAD = """
from __future__ import annotations
from dataclasses import dataclass
from typing import Literal
from ballotproof import *
class Node(Sort): ...
@record
class Ping:
    source: Node
    term: int
@record
class Stop: ...
"""

DISK = """
class Disk(Protocol):
    memory: MEMORY
    disk: dict[Node, list[int]]
    def init(self) -> None:
        self.memory = {n: [] for n in Node}
        self.disk = {n: [] for n in Node}
    @action
    def append(self, n: Node) -> None:
        require(len(self.memory[n]) < 2)
        self.memory[n].append(1)
    @action
    def flush(self, n: Node) -> None:
        self.disk[n] = list(self.memory[n])
    def on_restart(self, n: Node) -> None:
        HOOK
    @invariant
    def disk_is_prefix(self) -> bool:
        return all(len(self.disk[n]) <= len(self.memory[n]) for n in Node)
MODELS = [Model(name="m", protocol=Disk, sizes={Node: 1}, restarts=1)]
"""

FORGER = """
@dataclass(frozen=True)
class Odd:
    x: FIELD
class Forger(Protocol):
    last: Odd | Stop | None
    def init(self) -> None:
        self.last = None
    @action
    def forge(self, m: Odd | Stop) -> None:
        require(self.last is None)
        require(m in all_values(Odd | Stop, ints=range(1, 3), max_length=2))
        self.last = m
MODELS = [Model(name="m", protocol=Forger, sizes={Node: 3})]
"""

RECEIVER = """
class Base(Protocol):
    net: Network[Ping]
    term: int
    def init(self) -> None:
        self.net = Network()
        self.term = 0
    @action
    def ping(self, n: Node, t: int) -> None:
        require(self.term < t <= 2)
        self.net.send(Ping(n, t))
    @action
    def handle(self, m: Ping) -> None:
        self.take(m)
    def take(self, m: Ping) -> None:
        self.net.receive(m)
        self.term = m.term
    def note(self, m: Ping) -> None:
        require(m.term > 1)
    def resend(self) -> None:
        for n in Node:
            self.net.send(Ping(n, 0))
class Variant(Base):
    @action
    def handle(self, m: Ping) -> None:
        BODY
MODELS = [Model(name="m", protocol=Variant, sizes={Node: 1}, network=BagNetwork(1))]
"""

SHARING_HOOK = "self.memory[n] = self.disk[n]; self.memory[n].append(1)"
UNLISTED = ("str", "set[Node]", "dict[Node, int]")
LATE_RECEIPTS = (
    "self.net.send(m); super().handle(m)",
    "require(m.term == 0); self.resend(); super().handle(m)",
    "if m.term > 5: return\n        super().handle(m)",
)
NEAR_MISSES = {
    SHARING_HOOK: HEAD
    + DISK.replace("MEMORY", "dict[Node, list[int]]").replace("HOOK", SHARING_HOOK),
    **{f"all values of {x}": HEAD + FORGER.replace("FIELD", x) for x in UNLISTED},
    **{" ".join(x.split()): HEAD + RECEIVER.replace("BODY", x) for x in LATE_RECEIPTS},
}
