"""Raft as in Ongaro's thesis: pre-vote, a no-op, pipelining and ReadIndex."""

from dataclasses import dataclass, field

from ballotproof import Cluster, Durable, Node, constraint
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


@dataclass
class Rpc:
    kind: str
    term: int
    index: int = 0
    log_term: int = 0
    entries: list[tuple[int, Command | None]] = field(default_factory=list)
    commit: int = 0
    probe: int = 0


class Server(Node[Id, Rpc, Leads | Applied]):
    term: Durable[int] = 0
    vote: Durable[Id | None] = None
    log: Durable[list[tuple[int, Command | None]]] = [(0, None)]
    state: str = "follower"
    leader: Id | None = None
    commit: int = 0
    value: Command | None = None
    probe: int = 0
    grants: set[Id] = set()
    sent: dict[Id, int] = {}
    stored: dict[Id, int] = {}
    probed: dict[Id, int] = {}

    def others(self):
        return set(Id) - {self.me}

    def on_start(self) -> None:
        self.set_timer("tick", 900)

    def on_timeout(self, timer: str) -> None:
        if self.state == "leader":
            self.flush()
        else:
            self.canvass("poll", self.term + 1)

    def canvass(self, kind, term):
        self.state, self.leader, self.grants = kind, None, {self.me}
        self.on_start()
        for peer in self.others():
            self.send(peer, Rpc(kind, term, len(self.log), self.log[-1][0]))

    def flush(self):
        self.set_timer("tick", 100)
        for peer in self.others():
            self.push(peer)

    def push(self, peer):
        at, self.sent[peer] = self.sent[peer], len(self.log) - 1
        rest = self.log[at + 1 :]
        self.send(
            peer, Rpc("append", self.term, at, self.log[at][0], rest, self.commit, self.probe)
        )

    def on_request(self, request: Submit) -> None:
        if self.state == "leader":
            self.log.append((self.term, request.command))
            self.flush()

    def on_message(self, sender: Id, m: Rpc) -> None:
        if m.term > self.term and m.kind not in ("poll", "willing"):
            self.term, self.vote, self.state, self.leader = m.term, None, "follower", None
            self.on_start()
        if m.term >= self.term:
            getattr(self, f"handle_{m.kind}")(sender, m)
        elif m.kind in ("append", "poll"):
            self.send(sender, Rpc("stale", self.term))

    def handle_stale(self, sender, m):
        pass

    def is_fresh(self, m):
        return (m.log_term, m.index) >= (self.log[-1][0], len(self.log))

    def handle_poll(self, sender, m):
        if self.leader is None and self.is_fresh(m):
            self.send(sender, Rpc("willing", m.term))

    def has_won(self, sender):
        self.grants.add(sender)
        return len(self.grants) > len(Id) / 2

    def handle_willing(self, sender, m):
        if self.state == "poll" and m.term == self.term + 1 and self.has_won(sender):
            self.term, self.vote = m.term, self.me
            self.canvass("ask", self.term)

    def handle_ask(self, sender, m):
        if self.vote is None and self.is_fresh(m):
            self.vote = sender
            self.send(sender, Rpc("grant", self.term))

    def handle_grant(self, sender, m):
        if self.state == "ask" and self.has_won(sender):
            self.state, self.leader = "leader", self.me
            self.output(Leads(self.term))
            self.sent = dict.fromkeys(Id, len(self.log) - 1)
            self.stored, self.probed = dict.fromkeys(Id, 0), dict.fromkeys(Id, 0)
            self.log.append((self.term, None))
            self.flush()

    def handle_append(self, sender, m):
        self.state, self.leader = "follower", sender
        self.on_start()
        if m.index >= len(self.log) or self.log[m.index][0] != m.log_term:
            self.send(sender, Rpc("mismatch", self.term, self.commit))
            return
        end = m.index + len(m.entries)
        if self.log[m.index + 1 : end + 1] != m.entries:
            self.log[m.index + 1 :] = m.entries
        self.advance(min(m.commit, end))
        self.send(sender, Rpc("stored", self.term, end, probe=m.probe))

    def handle_mismatch(self, sender, m):
        if self.state == "leader":
            self.sent[sender] = m.index
            self.push(sender)

    def median(self, numbers, own):
        return sorted({**numbers, self.me: own}.values())[(len(Id) - 1) // 2]

    def handle_stored(self, sender, m):
        if self.state == "leader":
            self.stored[sender] = max(self.stored[sender], m.index)
            self.probed[sender] = max(self.probed[sender], m.probe)
            index = self.median(self.stored, len(self.log) - 1)
            if self.log[index][0] == self.term:
                self.advance(index)

    def advance(self, index):
        for i in range(self.commit + 1, index + 1):
            self.commit, command = i, self.log[i][1]
            self.value = self.value if command is None else command
            self.output(Applied(i, command))


class RegisterServer(Server):
    linearizable_as = Register

    call: tuple[str, int, int] | None = None

    def on_request(self, request: Read | Submit) -> None:
        self.call = None
        if self.state == "leader" and isinstance(request, Submit):
            self.call = ("write", self.term, len(self.log))
            super().on_request(request)
        elif self.state == "leader":
            self.probe += 1
            self.call = ("read", self.term, self.probe)
            self.flush()

    def handle_stored(self, sender, m):
        super().handle_stored(sender, m)
        if self.call is None or self.call[1] != self.term:
            return
        kind, _, number = self.call
        if kind == "write" and self.commit >= number:
            self.reply(self.log[number][1])
        is_current = self.log[self.commit][0] == self.term
        if kind == "read" and is_current and self.median(self.probed, self.probe) >= number:
            self.reply(self.value)


class Log(RaftRules, Cluster[Server]):
    @constraint
    def short_run(self) -> bool:
        return all(self.nodes[s].term <= 2 and len(self.nodes[s].log) <= 1 for s in Id)


class Store(Log, Cluster[RegisterServer]): ...


MODELS = stages(Log, Store)
