"""BookKeeper's recovery of a ledger of one entry. Each node is a bookie and a client.

Bug: recovery reads do not fence. Source: J. Vanlightly's TLA+ study of BookKeeper (2021).

Needs 2 nodes.
"""

from ballotproof import (
    Cluster,
    Durable,
    Holds,
    Model,
    Node,
    TotalOrder,
    invariant,
    record,
)


class Id(TotalOrder, prefix="n"): ...


@record
class Add: ...


@record
class Added: ...


@record
class Fence: ...


@record
class Fenced: ...


@record
class Read: ...


@record
class Found:
    present: bool


Message = Add | Added | Fence | Fenced | Read | Found


class Bookkeeper(Node[Id, Message, str]):
    stored: Durable[bool] = False
    fenced: Durable[bool] = False
    acks: frozenset[Id] = frozenset()
    fences: frozenset[Id] = frozenset()
    missing: frozenset[Id] = frozenset()
    found: bool = False

    def on_request(self, request: Add | Fence) -> None:
        if isinstance(request, Add) == (self.me == Id.first()):  # one writes, the others recover
            self.broadcast(request)

    def on_message(self, sender: Id, m: Message) -> None:
        quorum = len(Id) // 2 + 1
        if isinstance(m, Add) and not self.fenced:
            self.stored = True
            self.send(sender, Added())
        elif isinstance(m, Added):
            self.acks |= {sender}
            if len(self.acks) >= quorum:
                self.output("acknowledged")
        elif isinstance(m, Fence):
            self.fenced = True
            self.send(sender, Fenced())
        elif isinstance(m, Fenced):
            self.fences |= {sender}
            if len(self.fences) > len(Id) - quorum:
                self.broadcast(Read())
        elif isinstance(m, Read):
            self.send(sender, Found(self.stored))  # BUG: does not fence
        elif isinstance(m, Found) and not self.found:
            if m.present:
                self.found = True
            else:
                self.missing |= {sender}
                if len(self.missing) > len(Id) - quorum:
                    self.output("closed empty")


class BookkeeperCluster(Cluster[Bookkeeper]):
    @invariant
    def no_lost_entry(self) -> bool:
        events = {e for _, e in self.outputs}
        return not ("acknowledged" in events and "closed empty" in events)


MODELS = [
    Model(
        name="small",
        protocol=BookkeeperCluster,
        sizes={Id: 3},
        expect=Holds(),
    )
]
