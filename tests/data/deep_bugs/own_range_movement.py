"""Quorum replication on three owners; a new node takes over from the oldest owner.

Bug: the new node streams from any owner, not from the one that leaves. Source: CASSANDRA-2434.

Needs 4 nodes.
"""

from ballotproof import (
    Cluster,
    Durable,
    Holds,
    Model,
    Node,
    TotalOrder,
    constraint,
    invariant,
    record,
)


class Id(TotalOrder, prefix="n"): ...


@record
class Put: ...


@record
class Get: ...


@record
class Store:
    call: int
    version: int


@record
class Stored:
    call: int
    version: int


@record
class Read:
    written: int
    got: int


@record
class Move: ...


@record
class Stream:
    ring: int
    to: Id


@record
class Data:
    ring: int
    version: int


@record
class Joined:
    ring: int


Message = Store | Stored | Stream | Data | Joined


class RangeMovement(Node[Id, Message, Read]):
    version: Durable[int] = 0
    call: Durable[int] = 0
    written: Durable[int] = 0  # the latest acknowledged write of this coordinator
    busy: bool = False
    writing: bool = False
    replies: dict[Id, int] = {}
    ring: Durable[int] = 0
    moving: Durable[bool] = False

    def owners(self) -> frozenset[Id]:
        return frozenset(sorted(Id)[self.ring : self.ring + 3])

    def on_request(self, request: Put | Get | Move) -> None:
        if self.me != Id.first():  # the coordinator of this key
            return
        if isinstance(request, Move):
            if not self.busy and self.ring + 3 < len(Id):
                self.moving = True
                for n in self.owners():  # BUG
                    self.send(n, Stream(self.ring + 1, sorted(Id)[self.ring + 3]))
            return
        if self.moving:
            return
        self.call += 1
        self.busy = True
        self.writing = isinstance(request, Put)
        self.replies = {}
        for n in self.owners():
            self.send(n, Store(self.call, self.call if self.writing else 0))

    def on_message(self, sender: Id, m: Message) -> None:
        if isinstance(m, Store):
            self.version = max(self.version, m.version)
            self.send(sender, Stored(m.call, self.version))
        elif isinstance(m, Stored) and self.busy and m.call == self.call:
            self.replies[sender] = m.version
            if len(self.replies) >= 2:
                self.busy = False
                if self.writing:
                    self.written = self.call
                else:
                    self.output(Read(self.written, max(self.replies.values())))
        elif isinstance(m, Stream):
            self.send(m.to, Data(m.ring, self.version))
        elif isinstance(m, Data):
            self.version = max(self.version, m.version)
            self.send(Id.first(), Joined(m.ring))
        elif isinstance(m, Joined) and m.ring > self.ring:
            self.ring = m.ring
            self.moving = False


class RangeMovementCluster(Cluster[RangeMovement]):
    @invariant
    def reads_see_writes(self) -> bool:
        return all(r.got >= r.written for _, r in self.outputs)

    @constraint
    def small(self) -> bool:
        return all(self.nodes[n].call <= 2 for n in Id)


MODELS = [
    Model(
        name="small",
        protocol=RangeMovementCluster,
        sizes={Id: 3},
        expect=Holds(),
    )
]
