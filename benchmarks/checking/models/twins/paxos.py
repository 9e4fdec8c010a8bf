"""Paxos with numbered ballots and a mutable object for each acceptor, beside the shipped one."""

from dataclasses import dataclass, replace

from ballotproof import Const, Model, Protocol, Sort, action, invariant, require
from benchmarks.checking.models.shipped import paxos


class Node(Sort):
    """An acceptor."""


VALUES = ("x", "y")


@dataclass(frozen=True)
class Prepare:
    ballot: int


@dataclass(frozen=True)
class Promise:
    sender: Node
    ballot: int
    voted_in: int
    value: str | None


@dataclass(frozen=True)
class Accept:
    ballot: int
    value: str


@dataclass(frozen=True)
class Accepted:
    sender: Node
    ballot: int
    value: str


@dataclass
class Acceptor:
    promised: int = -1
    voted_in: int = -1
    value: str | None = None


class Natural(Protocol):
    ballots = Const[int]()
    acceptors: dict[Node, Acceptor]
    sent: set[Prepare | Promise | Accept | Accepted]

    def init(self) -> None:
        self.acceptors = {n: Acceptor() for n in Node}
        self.sent = set()

    @action
    def prepare(self, ballot: int) -> None:
        require(ballot in range(self.ballots))
        self.sent.add(Prepare(ballot))

    @action
    def promise(self, n: Node, m: Prepare) -> None:
        require(m in self.sent)
        me = self.acceptors[n]
        require(m.ballot > me.promised)
        me.promised = m.ballot
        self.sent.add(Promise(n, m.ballot, me.voted_in, me.value))

    @action
    def propose(self, ballot: int, value: str, silent: Node) -> None:
        require(ballot in range(self.ballots))
        require(value in VALUES)
        require(not any(isinstance(m, Accept) and m.ballot == ballot for m in self.sent))
        promises = {
            m
            for m in self.sent
            if isinstance(m, Promise) and m.ballot == ballot and m.sender != silent
        }
        require(2 * len(promises) > len(Node))
        highest = max(m.voted_in for m in promises)
        require(highest == -1 or any(m.voted_in == highest and m.value == value for m in promises))
        self.sent.add(Accept(ballot, value))

    @action
    def accept(self, n: Node, m: Accept) -> None:
        require(m in self.sent)
        require(m.ballot >= self.acceptors[n].promised)
        self.acceptors[n] = Acceptor(m.ballot, m.ballot, m.value)
        self.sent.add(Accepted(n, m.ballot, m.value))

    @invariant
    def agreement(self) -> bool:
        chosen = {
            value
            for ballot in range(self.ballots)
            for value in VALUES
            if 2 * sum(1 for n in Node if Accepted(n, ballot, value) in self.sent) > len(Node)
        }
        return len(chosen) <= 1


def make_models(size: int) -> list[Model]:
    return [
        Model(name="natural", protocol=Natural, sizes={Node: 3}, constants={"ballots": size}),
        replace(paxos(size), name="tuned", properties=["agreement"]),
    ]


MODELS = make_models(4)
