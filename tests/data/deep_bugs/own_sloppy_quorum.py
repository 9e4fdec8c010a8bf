"""A Dynamo-like store with N = 3 and R = W = 2.

Bug: fallback nodes count towards quorums, so R + W > N does not give fresh reads. Source: the
sloppy quorums of DeCandia et al., "Dynamo" (2007); K. Kingsbury, "Jepsen: Riak" (2013).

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


Message = Store | Stored


class SloppyQuorum(Node[Id, Message, Read]):
    version: Durable[int] = 0
    call: Durable[int] = 0
    written: Durable[int] = 0  # the latest acknowledged write of this coordinator
    busy: bool = False
    writing: bool = False
    replies: dict[Id, int] = {}
    tried: int = 0

    def on_request(self, request: Put | Get) -> None:
        if self.me != Id.first():  # the coordinator of this key
            return
        self.call += 1
        self.busy = True
        self.writing = isinstance(request, Put)
        self.replies = {}
        for n in sorted(Id)[:3]:
            self.send(n, Store(self.call, self.call if self.writing else 0))
        self.tried = 3
        self.set_timer("slow")

    def on_timeout(self, timer: str) -> None:
        if self.busy and self.tried < len(Id):
            self.send(sorted(Id)[self.tried], Store(self.call, self.call if self.writing else 0))
            self.tried += 1
            self.set_timer("slow")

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


class SloppyQuorumCluster(Cluster[SloppyQuorum]):
    @invariant
    def reads_see_writes(self) -> bool:
        return all(r.got >= r.written for _, r in self.outputs)

    @constraint
    def small(self) -> bool:
        return all(self.nodes[n].call <= 2 for n in Id)


MODELS = [
    Model(
        name="small",
        protocol=SloppyQuorumCluster,
        sizes={Id: 3},
        expect=Holds(),
    )
]
