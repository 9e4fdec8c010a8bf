"""MIT 6.824 style: two timers, no-op at election, commit scan, apply loop, conflict hint."""
from enum import Enum
from ballotproof import *
from ballotproof import Cluster, Node

class Peer(Sort): ...
class Cmd(Sort): ...

class St(Enum):
    F = "f"
    C = "c"
    L = "l"

@record
class Ent:
    term: int
    cmd: Cmd | None

@record
class RVArgs:
    term: int
    candidateId: Peer
    lastLogIndex: int
    lastLogTerm: int

@record
class RVReply:
    term: int
    voteGranted: bool

@record
class AEArgs:
    term: int
    prevLogIndex: int
    prevLogTerm: int
    entries: tuple[Ent, ...]
    leaderCommit: int

@record
class AEReply:
    term: int
    success: bool
    index: int

@record
class ApplyMsg:
    index: int
    cmd: Cmd | None

M = RVArgs | RVReply | AEArgs | AEReply

class Rf(Node[Peer, M, ApplyMsg]):
    currentTerm: Durable[int] = 0
    votedFor: Durable[Peer | None] = None
    log: Durable[list[Ent]] = []
    state: St = St.F
    commitIndex: int = 0
    lastApplied: int = 0
    granted: set[Peer] = set()
    nextIndex: dict[Peer, int] = {}
    matchIndex: dict[Peer, int] = {}

    def termAt(self, i: int) -> int:
        return 0 if i == 0 else self.log[i - 1].term

    def on_start(self) -> None:
        self.set_timer("election")

    def on_timeout(self, timer: str) -> None:
        if timer == "election":
            self.set_timer("election")
            if self.state != St.L:
                self.state = St.C
                self.currentTerm += 1
                self.votedFor = self.me
                self.granted = {self.me}
                for p in Peer:
                    if p != self.me:
                        self.send(p, RVArgs(self.currentTerm, self.me, len(self.log), self.termAt(len(self.log))))
        elif self.state == St.L:
            self.heartbeat()

    def heartbeat(self) -> None:
        self.set_timer("heartbeat")
        for p in Peer:
            if p != self.me:
                prev = self.nextIndex[p] - 1
                self.send(p, AEArgs(self.currentTerm, prev, self.termAt(prev), tuple(self.log[prev:]), self.commitIndex))

    def on_request(self, request: Cmd) -> None:
        if self.state == St.L:
            self.log.append(Ent(self.currentTerm, request))

    def applier(self) -> None:
        while self.lastApplied < self.commitIndex:
            self.lastApplied += 1
            self.output(ApplyMsg(self.lastApplied, self.log[self.lastApplied - 1].cmd))

    def on_message(self, sender: Peer, message: M) -> None:
        a = message
        if a.term > self.currentTerm:
            self.currentTerm = a.term
            self.state = St.F
            self.votedFor = None
        if isinstance(a, RVArgs):
            mine = self.termAt(len(self.log))
            stale = a.lastLogTerm < mine or (a.lastLogTerm == mine and a.lastLogIndex < len(self.log))
            if a.term < self.currentTerm or stale or self.votedFor not in (None, a.candidateId):
                self.send(sender, RVReply(self.currentTerm, False))
                return
            self.votedFor = a.candidateId
            self.send(sender, RVReply(self.currentTerm, True))
        elif isinstance(a, RVReply):
            if self.state == St.C and a.term == self.currentTerm and a.voteGranted:
                self.granted.add(sender)
                if len(self.granted) >= len(Peer) // 2 + 1:
                    self.state = St.L
                    self.nextIndex = {p: len(self.log) + 1 for p in Peer}
                    self.matchIndex = {p: 0 for p in Peer}
                    self.log.append(Ent(self.currentTerm, None))
                    self.heartbeat()
        elif isinstance(a, AEArgs):
            if a.term < self.currentTerm:
                self.send(sender, AEReply(self.currentTerm, False, len(self.log)))
                return
            self.state = St.F
            if a.prevLogIndex > len(self.log) or self.termAt(a.prevLogIndex) != a.prevLogTerm:
                self.send(sender, AEReply(self.currentTerm, False, min(len(self.log), a.prevLogIndex - 1)))
                return
            for i, e in enumerate(a.entries, a.prevLogIndex):
                if i < len(self.log) and self.log[i].term != e.term:
                    del self.log[i:]
                if i >= len(self.log):
                    self.log.append(e)
            end = a.prevLogIndex + len(a.entries)
            if min(a.leaderCommit, end) > self.commitIndex:
                self.commitIndex = min(a.leaderCommit, end)
                self.applier()
            self.send(sender, AEReply(self.currentTerm, True, end))
        elif self.state == St.L and a.term == self.currentTerm:
            if a.success:
                self.matchIndex[sender] = max(self.matchIndex[sender], a.index)
                self.nextIndex[sender] = self.matchIndex[sender] + 1
                for n in range(self.commitIndex + 1, len(self.log) + 1):
                    count = 1 + sum(1 for p in Peer if p != self.me and self.matchIndex[p] >= n)
                    if count > len(Peer) // 2 and self.log[n - 1].term == self.currentTerm:
                        self.commitIndex = n
                self.applier()
            else:
                self.nextIndex[sender] = max(1, min(self.nextIndex[sender], a.index + 1))

class Lab(Cluster[Rf]):
    @invariant
    def agreement(self) -> bool:
        return all(x.cmd == y.cmd for _, x in self.outputs for _, y in self.outputs if x.index == y.index)

    @constraint
    def small(self) -> bool:
        return all(self.nodes[s].currentTerm <= 2 and len(self.nodes[s].log) <= 2 for s in Peer)

MODELS = [Model(name="m", protocol=Lab, sizes={Peer: 3, Cmd: 1}, expect=Holds())]
