"""A short ABD register, in which each node is a replica and a client, and a tag stands for its
value. `benchmarks/peers/stateright` has the same node."""

from dataclasses import dataclass

from ballotproof import Cluster, Model, Node, TotalOrder, invariant, record

CALLS = 1


class Id(TotalOrder, prefix="n"):
    """A node."""


@dataclass(frozen=True, order=True)
class Tag:
    count: int
    writer: Id


@record
class Call:
    writes: bool


@record
class Query:
    call: int


@record
class Report:
    call: int
    tag: Tag | None


@record
class Store:
    call: int
    tag: Tag | None


@record
class Stored:
    call: int


Message = Query | Report | Store | Stored


def later(a: Tag | None, b: Tag | None) -> Tag | None:
    return b if a is None or (b is not None and b > a) else a


class Peer(Node[Id, Message]):
    stored: Tag | None = None
    call: int = 0
    phase: int = 0
    writes: bool = False
    best: Tag | None = None
    replies: frozenset[Id] = frozenset()
    returned: Tag | None = None

    def begin_phase(self, message: Message) -> None:
        self.phase += 1
        self.replies = frozenset({self.me})
        for to in Id:
            if to != self.me:
                self.send(to, message)

    def on_request(self, request: Call) -> None:
        if self.phase == 0 and self.call < CALLS:
            self.call += 1
            self.writes = request.writes
            self.best = self.stored
            self.begin_phase(Query(self.call))

    def on_message(self, sender: Id, message: Message) -> None:
        if isinstance(message, Query):
            self.send(sender, Report(message.call, self.stored))
        elif isinstance(message, Store):
            self.stored = later(self.stored, message.tag)
            self.send(sender, Stored(message.call))
        elif isinstance(message, Report):
            if message.call == self.call and self.phase == 1:
                self.best = later(self.best, message.tag)
                self.replies |= {sender}
                if 2 * len(self.replies) > len(Id):
                    if self.writes:
                        self.best = Tag(1 if self.best is None else self.best.count + 1, self.me)
                    self.writes = False
                    self.stored = later(self.stored, self.best)
                    self.begin_phase(Store(self.call, self.best))
        elif message.call == self.call and self.phase == 2:
            self.replies |= {sender}
            if 2 * len(self.replies) > len(Id):
                self.phase = 0
                self.replies = frozenset()
                self.returned = self.best
                self.best = None


class Abd(Cluster[Peer]):
    restart = None  # type: ignore[assignment]  # no node restarts

    def count_copies(self, tag: Tag | None) -> int:
        return sum(1 for n in Id if later(self.nodes[n].stored, tag) == self.nodes[n].stored)

    @invariant
    def results_are_stored(self) -> bool:
        """A majority has the tag of a finished call or a later one, so each later call sees it."""
        return all(2 * self.count_copies(self.nodes[n].returned) > len(Id) for n in Id)


MODELS = [Model(name="3 nodes", protocol=Abd, sizes={Id: 3})]
