"""Raft as in Figure 2: batches, refusals and no no-op. Reads go through the log."""

from ballotproof import Cluster, Durable, Node, constraint, record
from ballotproof.lab.raft import (
    Applied,
    Command,
    Id,
    Leads,
    RaftRules,
    Read,
    Register,
    Submit,
    stages,
)


@record
class Entry:
    term: int
    command: Command | None


@record
class RequestVote:
    term: int
    last_term: int
    last_index: int


@record
class Vote:
    term: int
    granted: bool


@record
class Append:
    term: int
    prev: int
    prev_term: int
    entries: tuple[Entry, ...]
    commit: int


@record
class Ack:
    term: int
    ok: bool
    index: int


Message = RequestVote | Vote | Append | Ack


class Server(Node[Id, Message, Leads | Applied]):
    term: Durable[int] = 0
    voted_for: Durable[Id | None] = None
    log: Durable[tuple[Entry, ...]] = ()
    role: str = "follower"
    commit: int = 0
    votes: frozenset[Id] = frozenset()
    next: dict[Id, int] = {}
    match: dict[Id, int] = {}

    def term_at(self, index: int) -> int:
        return self.log[index - 1].term if 0 < index <= len(self.log) else 0

    def on_start(self) -> None:
        self.set_timer("election", 300)

    def on_timeout(self, timer: str) -> None:
        if self.role == "leader":
            self.replicate()
        elif timer == "election":
            self.term += 1
            self.role = "candidate"
            self.voted_for = self.me
            self.votes = frozenset({self.me})
            self.set_timer("election", 300)  # after a split vote
            for s in Id:
                if s != self.me:
                    self.send(s, RequestVote(self.term, self.term_at(len(self.log)), len(self.log)))

    def replicate(self) -> None:
        for s in Id:
            if s != self.me:
                prev = self.next[s] - 1
                entries = self.log[prev : prev + 2]
                self.send(s, Append(self.term, prev, self.term_at(prev), entries, self.commit))
        self.set_timer("heartbeat", 50)

    def on_request(self, request: Submit) -> None:
        self.propose(request.command)

    def propose(self, command: Command | None) -> None:
        if self.role == "leader":
            self.log += (Entry(self.term, command),)
            self.replicate()

    def step_down(self, term: int) -> None:
        if self.role == "leader":
            self.cancel_timer("heartbeat")
            self.set_timer("election", 300)  # a leader has none
        self.term = term
        self.voted_for = None
        self.role = "follower"

    def on_message(self, sender: Id, m: Message) -> None:
        if m.term > self.term:
            self.step_down(m.term)
        if isinstance(m, RequestVote):
            is_fresh = (m.last_term, m.last_index) >= (self.term_at(len(self.log)), len(self.log))
            granted = m.term == self.term and self.voted_for in (None, sender) and is_fresh
            if granted:
                self.voted_for = sender
                self.set_timer("election", 300)
            self.send(sender, Vote(self.term, granted))
        elif isinstance(m, Vote):
            if self.role == "candidate" and m.term == self.term and m.granted:
                self.votes |= {sender}
                if 2 * len(self.votes) > len(Id):
                    self.lead()
        elif isinstance(m, Append):
            self.append(sender, m)
        elif self.role == "leader" and m.term == self.term:
            self.count(sender, m)

    def lead(self) -> None:
        self.role = "leader"
        self.output(Leads(self.term))
        self.cancel_timer("election")
        self.next = dict.fromkeys(Id, len(self.log) + 1)
        self.match = dict.fromkeys(Id, 0)
        self.replicate()

    def append(self, sender: Id, m: Append) -> None:
        if m.term < self.term:
            self.send(sender, Ack(self.term, False, m.prev))
            return
        self.role = "follower"
        self.set_timer("election", 300)  # the leader lives
        if m.prev > len(self.log) or self.term_at(m.prev) != m.prev_term:
            self.send(sender, Ack(self.term, False, m.prev))
            return
        for i, entry in enumerate(m.entries, m.prev):
            if i < len(self.log) and self.log[i].term != entry.term:
                self.log = self.log[:i]
            if i == len(self.log):
                self.log += (entry,)
        last = m.prev + len(m.entries)
        self.apply(min(m.commit, last))
        self.send(sender, Ack(self.term, True, last))

    def count(self, sender: Id, m: Ack) -> None:
        if not m.ok:
            self.next[sender] = max(1, self.next[sender] - 1)
            return
        self.match[sender] = max(self.match[sender], m.index)
        self.next[sender] = self.match[sender] + 1
        copies = sum(1 for s in Id if s == self.me or self.match[s] >= m.index)
        if 2 * copies > len(Id) and self.term_at(m.index) == self.term:
            self.apply(m.index)

    def apply(self, index: int) -> None:
        while self.commit < index:
            self.commit += 1
            self.output(Applied(self.commit, self.log[self.commit - 1].command))


class RegisterServer(Server):
    linearizable_as = Register

    waiting: int = 0

    def on_request(self, request: Read | Submit) -> None:
        self.propose(request.command if isinstance(request, Submit) else None)
        self.waiting = len(self.log) if self.role == "leader" else 0

    def step_down(self, term: int) -> None:
        super().step_down(term)
        self.waiting = 0  # its entry may be replaced

    def value_at(self, index: int) -> Command | None:
        value: Command | None = None
        for entry in self.log[:index]:
            if entry.command is not None:
                value = entry.command
        return value

    def apply(self, index: int) -> None:
        super().apply(index)
        if 0 < self.waiting <= self.commit:
            self.reply(self.value_at(self.waiting))
            self.waiting = 0


class Log(RaftRules, Cluster[Server]):
    @constraint
    def short_run(self) -> bool:
        return all(self.nodes[s].term <= 2 and len(self.nodes[s].log) <= 1 for s in Id)


class Store(Log, Cluster[RegisterServer]): ...


MODELS = stages(Log, Store)
