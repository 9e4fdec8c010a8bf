"""Minimal teaching Raft: the leader ships its whole log; a bool vote; Quorum sort."""
from ballotproof import *
from ballotproof import Cluster, Node

class R(Sort): ...
class Op(Sort): ...
class Quorum(QuorumOf[R]): ...

@record
class Slot:
    term: int
    op: Op

@record
class Campaign:
    term: int
    tip_term: int
    size: int

@record
class Yes:
    term: int

@record
class Sync:
    term: int
    slots: tuple[Slot, ...]
    done: int

@record
class Synced:
    term: int
    size: int

Wire = Campaign | Yes | Sync | Synced

def tip(slots: tuple[Slot, ...]) -> int:
    return slots[-1].term if slots else 0

def enough(who: frozenset[R]) -> bool:
    return any(all(s in who for s in q) for q in Quorum)

class Replica(Node[R, Wire]):
    term: Durable[int] = 0
    voted: Durable[bool] = False
    slots: Durable[tuple[Slot, ...]] = ()
    done: int = 0
    is_leader: bool = False
    campaigning: bool = False
    fans: frozenset[R] = frozenset()
    sizes: dict[R, int] = {}

    def on_start(self) -> None:
        self.set_timer("t")

    def enter(self, term: int) -> None:
        self.term = term
        self.voted = False
        self.is_leader = False
        self.campaigning = False

    def on_timeout(self, timer: str) -> None:
        self.set_timer("t")
        if self.is_leader:
            self.broadcast(Sync(self.term, self.slots, self.done))
            return
        self.enter(self.term + 1)
        self.voted = True
        self.campaigning = True
        self.fans = frozenset({self.me})
        self.broadcast(Campaign(self.term, tip(self.slots), len(self.slots)))

    def on_request(self, request: Op) -> None:
        if self.is_leader:
            self.slots = (*self.slots, Slot(self.term, request))
            self.broadcast(Sync(self.term, self.slots, self.done))

    def on_message(self, sender: R, message: Wire) -> None:
        if message.term < self.term:
            return
        if message.term > self.term:
            self.enter(message.term)
        if isinstance(message, Campaign):
            if not self.voted and (message.tip_term, message.size) >= (tip(self.slots), len(self.slots)):
                self.voted = True
                self.send(sender, Yes(self.term))
        elif isinstance(message, Yes):
            if self.campaigning:
                self.fans |= {sender}
                if enough(self.fans):
                    self.campaigning = False
                    self.is_leader = True
                    self.sizes = {}
        elif isinstance(message, Sync):
            self.campaigning = False
            n = len(message.slots)
            if self.slots[:n] != message.slots:
                self.slots = message.slots
            self.done = max(self.done, message.done)
            self.send(sender, Synced(self.term, n))
        elif self.is_leader:
            n = message.size
            self.sizes[sender] = max(n, self.sizes.get(sender, 0))
            if n > self.done and self.slots[n - 1].term == self.term:
                if enough(frozenset(s for s in R if self.sizes.get(s, 0) >= n)):
                    self.done = n

class Group(Cluster[Replica]):
    @invariant
    def agreement(self) -> bool:
        return all(
            self.nodes[a].slots[: self.nodes[a].done] == self.nodes[b].slots[: self.nodes[a].done]
            for a in R for b in R if self.nodes[a].done <= self.nodes[b].done
        )

    @invariant
    def one_leader(self) -> bool:
        return all(a == b for a in R for b in R if self.nodes[a].is_leader and self.nodes[b].is_leader and self.nodes[a].term == self.nodes[b].term)

    @constraint
    def small(self) -> bool:
        return all(self.nodes[s].term <= 2 and len(self.nodes[s].slots) <= 1 for s in R)

MODELS = [Model(name="m", protocol=Group, sizes={R: 3, Op: 2}, expect=Holds())]
