"""A short Raft that ignores stale messages. `benchmarks/peers/stateright` has the same node."""

from ballotproof import Cluster, Durable, Model, Node, Sort, invariant, record

TERMS = 4
ENTRIES = 2


class Id(Sort, prefix="s"):
    """A node."""


@record
class Ask:
    term: int
    last: int
    length: int


@record
class Grant:
    term: int


@record
class Append:
    term: int
    index: int
    previous: int
    entry: int


@record
class Ack:
    term: int
    length: int


@record
class Campaign:
    """Start an election."""


@record
class Put:
    """Append an entry."""


Message = Ask | Grant | Append | Ack


class Server(Node[Id, Message]):
    term: Durable[int] = 0
    voted: Durable[Id | None] = None
    log: Durable[tuple[int, ...]] = ()
    committed: Durable[tuple[int, ...]] = ()
    role: int = 0
    votes: frozenset[Id] = frozenset()
    acks: frozenset[tuple[Id, int]] = frozenset()

    def last(self) -> int:
        return self.log[-1] if self.log else 0

    def replicate(self, i: int) -> None:
        for to in Id:
            if to != self.me:
                self.send(to, Append(self.term, i, self.log[i - 1] if i > 0 else 0, self.log[i]))

    def on_request(self, request: Campaign | Put) -> None:
        if isinstance(request, Campaign):
            if self.term < TERMS and self.role != 2:
                self.term += 1
                self.voted = self.me
                self.role = 1
                self.votes = frozenset({self.me})
                self.acks = frozenset()
                for to in Id:
                    if to != self.me:
                        self.send(to, Ask(self.term, self.last(), len(self.log)))
        elif self.role == 2 and len(self.log) < ENTRIES:
            self.log = (*self.log, self.term)
            self.replicate(len(self.log) - 1)

    def on_message(self, sender: Id, message: Message) -> None:
        if message.term > self.term:
            self.term = message.term
            self.voted = None
            self.role = 0
            self.votes = frozenset()
            self.acks = frozenset()
        if message.term < self.term:
            return
        if isinstance(message, Ask):
            newer = (message.last, message.length) >= (self.last(), len(self.log))
            if self.voted in (None, sender) and newer:
                self.voted = sender
                self.send(sender, Grant(self.term))
        elif isinstance(message, Grant):
            if self.role == 1:
                self.votes |= {sender}
                if 2 * len(self.votes) > len(Id):
                    self.role = 2
                    for i in range(len(self.log)):
                        self.replicate(i)
        elif isinstance(message, Append):
            i = message.index
            self.role = 0
            if len(self.log) >= i and (i == 0 or self.log[i - 1] == message.previous):
                if len(self.log) == i or self.log[i] != message.entry:
                    self.log = (*self.log[:i], message.entry)
                self.send(sender, Ack(self.term, i + 1))
        elif self.role == 2:
            k = message.length
            self.acks |= {(sender, j + 1) for j in range(k)}
            count = 1 + sum(1 for n in Id if (n, k) in self.acks)
            if k <= len(self.log) and self.log[k - 1] == self.term:
                if 2 * count > len(Id) and k > len(self.committed):
                    self.committed = self.log[:k]


class Raft(Cluster[Server]):
    @invariant
    def agreement(self) -> bool:
        return all(
            x == y
            for a in Id
            for b in Id
            for x, y in zip(self.nodes[a].committed, self.nodes[b].committed, strict=False)
        )


MODELS = [Model(name="3 nodes", protocol=Raft, sizes={Id: 3})]
