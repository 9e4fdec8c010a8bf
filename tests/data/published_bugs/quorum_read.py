"""A register on majority quorums, which any node may read or write.

Source: M. Kleppmann, "Designing Data-Intensive Applications" (2017), chapter 9, on
linearizability and quorums. The remedy is that of Attiya, Bar-Noy and Dolev.

Avoided here: a read returns the newest value that it sees without first storing it on a
majority, so a later read can return an older one.
"""

from dataclasses import dataclass

from ballotproof import Cluster, Durable, Model, Node, Sort, TotalOrder, record


class Id(TotalOrder, prefix="n"): ...


class Value(Sort): ...


@dataclass(frozen=True, order=True)
class Stamp:
    counter: int
    writer: Id
    call: int


@record
class Cell:
    stamp: Stamp
    value: Value


@record
class Call:
    value: Value | None  # None for a read


@record
class Query:
    call: int


@record
class Answer:
    call: int
    cell: Cell | None


@record
class Store:
    call: int
    cell: Cell


@record
class Stored:
    call: int


Message = Query | Answer | Store | Stored


@dataclass
class Register:
    value: Value | None = None

    def apply(self, request: Call) -> Value | None:
        if request.value is not None:
            self.value = request.value
        return self.value


def newer(a: Cell | None, b: Cell | None) -> bool:
    return a is not None and (b is None or a.stamp > b.stamp)


class Replica(Node[Id, Message]):
    linearizable_as = Register

    cell: Durable[Cell | None] = None
    call: Durable[int] = 0
    phase: int = 0  # 1 while it queries, 2 while it stores
    wanted: Value | None = None
    best: Cell | None = None
    replies: frozenset[Id] = frozenset()

    def on_request(self, request: Call) -> None:
        self.call += 1
        self.phase = 1
        self.wanted = request.value
        self.best = None
        self.replies = frozenset()
        self.broadcast(Query(self.call))

    def on_message(self, sender: Id, m: Message) -> None:
        if isinstance(m, Query):
            self.send(sender, Answer(m.call, self.cell))
        elif isinstance(m, Store):
            if newer(m.cell, self.cell):
                self.cell = m.cell
            self.send(sender, Stored(m.call))
        elif isinstance(m, Answer) and m.call == self.call and self.phase == 1:
            self.replies |= {sender}
            if newer(m.cell, self.best):
                self.best = m.cell
            if 2 * len(self.replies) > len(Id):
                self.store()
        elif isinstance(m, Stored) and m.call == self.call and self.phase == 2:
            self.replies |= {sender}
            if 2 * len(self.replies) > len(Id):
                self.finish()

    def store(self) -> None:
        if self.wanted is not None:
            counter = 0 if self.best is None else self.best.stamp.counter
            self.best = Cell(Stamp(counter + 1, self.me, self.call), self.wanted)
        if self.best is None:
            self.finish()
        else:
            self.phase = 2
            self.replies = frozenset()
            self.broadcast(Store(self.call, self.best))

    def finish(self) -> None:
        self.phase = 0
        self.reply(None if self.best is None else self.best.value)


class Group(Cluster[Replica]): ...


MODELS = [
    Model(name="3 nodes", protocol=Group, sizes={Id: 3, Value: 2}, constants={"max_calls": 2})
]
