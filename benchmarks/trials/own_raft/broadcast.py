"""Kleppmann's lecture notes style: lengths, match statement, deliver as outputs."""
from enum import Enum, auto
from ballotproof import *
from ballotproof import Cluster, Node

class NodeId(Sort): ...
class Payload(Sort): ...

class Role(Enum):
    FOLLOWER = auto()
    CANDIDATE = auto()
    LEADER = auto()

@record
class LogEntry:
    msg: Payload
    term: int

@record
class VoteRequest:
    term: int
    log_length: int
    log_term: int

@record
class VoteResponse:
    term: int
    granted: bool

@record
class LogRequest:
    term: int
    prefix_len: int
    prefix_term: int
    leader_commit: int
    suffix: tuple[LogEntry, ...]

@record
class LogResponse:
    term: int
    ack: int
    success: bool

@record
class Deliver:
    index: int
    msg: Payload

Message = VoteRequest | VoteResponse | LogRequest | LogResponse

class Peer(Node[NodeId, Message, Deliver]):
    current_term: Durable[int] = 0
    voted_for: Durable[NodeId | None] = None
    log: Durable[tuple[LogEntry, ...]] = ()
    commit_length: Durable[int] = 0
    current_role: Role = Role.FOLLOWER
    votes_received: frozenset[NodeId] = frozenset()
    sent_length: dict[NodeId, int] = {}
    acked_length: dict[NodeId, int] = {}

    def on_start(self) -> None:
        self.set_timer("t")

    def on_timeout(self, timer: str) -> None:
        self.set_timer("t")
        if self.current_role is Role.LEADER:
            for f in NodeId:
                if f != self.me:
                    self.replicate(f)
        else:
            self.current_term += 1
            self.current_role = Role.CANDIDATE
            self.voted_for = self.me
            self.votes_received = frozenset({self.me})
            last = self.log[-1].term if len(self.log) > 0 else 0
            self.broadcast(VoteRequest(self.current_term, len(self.log), last))

    def replicate(self, f: NodeId) -> None:
        n = self.sent_length[f]
        t = self.log[n - 1].term if n > 0 else 0
        self.send(f, LogRequest(self.current_term, n, t, self.commit_length, self.log[n:]))

    def on_request(self, request: Payload) -> None:
        if self.current_role is Role.LEADER:
            self.log += (LogEntry(request, self.current_term),)
            self.acked_length[self.me] = len(self.log)

    def deliver(self, upto: int) -> None:
        for i in range(self.commit_length, upto):
            self.output(Deliver(i, self.log[i].msg))
        self.commit_length = upto

    def on_message(self, sender: NodeId, message: Message) -> None:
        if message.term > self.current_term:
            self.current_term, self.current_role, self.voted_for = message.term, Role.FOLLOWER, None
        match message:
            case VoteRequest(term, length, log_term):
                last = self.log[-1].term if len(self.log) > 0 else 0
                ok = log_term > last or (log_term == last and length >= len(self.log))
                if term == self.current_term and ok and self.voted_for in (sender, None):
                    self.voted_for = sender
                    self.send(sender, VoteResponse(self.current_term, True))
                else:
                    self.send(sender, VoteResponse(self.current_term, False))
            case VoteResponse(term, granted):
                if self.current_role is Role.CANDIDATE and term == self.current_term and granted:
                    self.votes_received |= {sender}
                    if len(self.votes_received) >= (len(NodeId) + 2) // 2:
                        self.current_role = Role.LEADER
                        self.sent_length = {f: len(self.log) for f in NodeId}
                        self.acked_length = {f: 0 for f in NodeId}
            case LogRequest(term, n, t, commit, suffix):
                if term == self.current_term:
                    self.current_role = Role.FOLLOWER
                ok = len(self.log) >= n and (n == 0 or self.log[n - 1].term == t)
                if term == self.current_term and ok:
                    if len(suffix) > 0 and len(self.log) > n:
                        index = min(len(self.log), n + len(suffix)) - 1
                        if self.log[index].term != suffix[index - n].term:
                            self.log = self.log[:n]
                    if n + len(suffix) > len(self.log):
                        self.log += suffix[len(self.log) - n :]
                    if commit > self.commit_length:
                        self.deliver(commit)
                    self.send(sender, LogResponse(self.current_term, n + len(suffix), True))
                else:
                    self.send(sender, LogResponse(self.current_term, 0, False))
            case LogResponse(term, ack, success):
                if term == self.current_term and self.current_role is Role.LEADER:
                    if success and ack >= self.acked_length[sender]:
                        self.sent_length[sender] = ack
                        self.acked_length[sender] = ack
                        acks = len([p for p in NodeId if self.acked_length[p] >= ack])
                        if 2 * acks > len(NodeId) and ack > self.commit_length and self.log[ack - 1].term == self.current_term:
                            self.deliver(ack)
                    elif self.sent_length[sender] > 0:
                        self.sent_length[sender] -= 1

class Broadcast(Cluster[Peer]):
    @invariant
    def total_order(self) -> bool:
        return all(x.msg == y.msg for _, x in self.outputs for _, y in self.outputs if x.index == y.index)

    @constraint
    def small(self) -> bool:
        return all(self.nodes[s].current_term <= 2 and len(self.nodes[s].log) <= 1 for s in NodeId)

MODELS = [Model(name="m", protocol=Broadcast, sizes={NodeId: 3, Payload: 2}, expect=Holds())]
