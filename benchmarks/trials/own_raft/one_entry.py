"""Plain style: string roles, one entry per message, count commit."""
from ballotproof import *
from ballotproof import Cluster, Node

class Id(Sort): ...
class Val(Sort): ...

@record
class Entry:
    term: int
    value: Val

@record
class Ask:
    term: int
    last_term: int
    length: int

@record
class Grant:
    term: int

@record
class Push:
    term: int
    prev: int
    prev_term: int
    entry: Entry
    commit: int

@record
class Ack:
    term: int
    length: int

Msg = Ask | Grant | Push | Ack

class Server(Node[Id, Msg]):
    current_term: Durable[int] = 0
    voted_for: Durable[Id | None] = None
    log: Durable[list[Entry]] = []
    role: str = "follower"
    commit_index: int = 0
    votes: set[Id] = set()
    acked: dict[Id, int] = {}

    def last_term(self) -> int:
        return self.log[-1].term if self.log else 0

    def on_start(self) -> None:
        self.set_timer("election")

    def on_timeout(self, timer: str) -> None:
        self.set_timer("election")
        if self.role != "leader":
            self.current_term += 1
            self.role = "candidate"
            self.voted_for = self.me
            self.votes = set()
            self.broadcast(Ask(self.current_term, self.last_term(), len(self.log)))

    def push(self, to: Id, i: int) -> None:
        if i < len(self.log):
            pt = self.log[i - 1].term if i > 0 else 0
            self.send(to, Push(self.current_term, i, pt, self.log[i], self.commit_index))

    def on_request(self, request: Val) -> None:
        if self.role == "leader":
            self.log.append(Entry(term=self.current_term, value=request))
            self.acked[self.me] = len(self.log)
            for p in Id:
                if p != self.me:
                    self.push(p, self.acked.get(p, 0))

    def on_message(self, sender: Id, message: Msg) -> None:
        m = message
        if m.term > self.current_term:
            self.current_term = m.term
            self.role = "follower"
            self.voted_for = None
        if m.term < self.current_term:
            return
        if isinstance(m, Ask):
            fresh = (m.last_term, m.length) >= (self.last_term(), len(self.log))
            if fresh and (self.voted_for is None or self.voted_for == sender):
                self.voted_for = sender
                self.send(sender, Grant(m.term))
        elif isinstance(m, Grant):
            if self.role == "candidate":
                self.votes.add(sender)
                if 2 * len(self.votes) > len(Id):
                    self.role = "leader"
                    self.acked = {}
        elif isinstance(m, Push):
            self.role = "follower"
            if m.prev > len(self.log):
                return
            if m.prev > 0 and self.log[m.prev - 1].term != m.prev_term:
                return
            if m.prev == len(self.log) or self.log[m.prev].term != m.entry.term:
                self.log = self.log[: m.prev] + [m.entry]
            self.commit_index = max(self.commit_index, min(m.commit, m.prev + 1))
            self.send(sender, Ack(m.term, m.prev + 1))
        elif self.role == "leader":
            self.acked[sender] = max(self.acked.get(sender, 0), m.length)
            n = m.length
            have = {p for p in Id if self.acked.get(p, 0) >= n}
            if 2 * len(have) > len(Id) and n > self.commit_index and self.log[n - 1].term == self.current_term:
                self.commit_index = n
            self.push(sender, n)

class Sys(Cluster[Server]):
    @invariant
    def agreement(self) -> bool:
        return all(
            self.nodes[a].log[i] == self.nodes[b].log[i]
            for a in Id for b in Id
            for i in range(min(self.nodes[a].commit_index, self.nodes[b].commit_index))
        )

    @constraint
    def small(self) -> bool:
        return all(self.nodes[s].current_term <= 2 and len(self.nodes[s].log) <= 1 for s in Id)

MODELS = [Model(name="m", protocol=Sys, sizes={Id: 3, Val: 2}, expect=Holds())]
