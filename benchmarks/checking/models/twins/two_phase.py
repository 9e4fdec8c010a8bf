"""Two-phase commit with strings and one class of messages, beside the shipped one."""

from dataclasses import dataclass, replace

from ballotproof import Model, Protocol, Sort, action, invariant, require
from benchmarks.checking.models.shipped import two_phase


class Node(Sort):
    """A resource manager."""


@dataclass(frozen=True)
class Message:
    kind: str
    sender: Node | None = None


class Natural(Protocol):
    status: dict[Node, str]
    decision: str | None
    heard: set[Node]
    sent: set[Message]

    def init(self) -> None:
        self.status = dict.fromkeys(Node, "working")
        self.decision = None
        self.heard = set()
        self.sent = set()

    @action
    def vote(self, n: Node, yes: bool) -> None:
        require(self.status[n] == "working")
        self.status[n] = "prepared" if yes else "aborted"
        if yes:
            self.sent.add(Message("prepared", n))

    @action
    def hear(self, n: Node) -> None:
        require(self.decision is None and Message("prepared", n) in self.sent)
        self.heard.add(n)

    @action
    def decide(self, outcome: str) -> None:
        require(outcome in ("committed", "aborted"))
        require(self.decision is None)
        require(outcome == "aborted" or len(self.heard) == len(Node))
        self.decision = outcome
        self.sent.add(Message(outcome))

    @action
    def obey(self, n: Node, m: Message) -> None:
        require(m in self.sent)
        require(m.kind != "prepared")
        self.status[n] = m.kind

    @invariant
    def agreement(self) -> bool:
        return not ("committed" in self.status.values() and "aborted" in self.status.values())


def make_models(size: int) -> list[Model]:
    return [
        Model(name="natural", protocol=Natural, sizes={Node: size}),
        replace(two_phase(size), name="tuned", properties=["agreement"]),
    ]


MODELS = make_models(9)
