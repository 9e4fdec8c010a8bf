# Zhou and Mu, "Fault-Tolerant Replication with Pull-Based Consensus in MongoDB" (NSDI 2021).
#
# Elections are Raft's. A secondary pulls the oplog from any member, rolls back when that member
# is on a newer branch, and reports its position together with its term (section 3.3).
from typing import Literal, NamedTuple

from ballotproof import *
from ballotproof import Cluster, Node


class Member(Sort, prefix="m"): ...


class Doc(Sort): ...


class OpTime(NamedTuple):
    term: int
    ts: int  # position in the oplog, from 1


class Op(NamedTuple):
    term: int
    doc: Doc


@record
class RequestVotes:
    term: int
    last: OpTime


@record
class VoteGranted:
    term: int


@record
class PullEntries:
    term: int
    after: OpTime


@record
class Batch:
    term: int
    after: OpTime
    ops: tuple[Op, ...]


@record
class Diverged:
    term: int
    after: OpTime
    source_last: OpTime


@record
class UpdatePosition:
    term: int
    position: OpTime


@record
class Heartbeat:
    term: int
    commit_point: OpTime


@record
class Insert:
    doc: Doc


@record
class MajorityCommitted:
    ts: int
    doc: Doc


Msg = RequestVotes | VoteGranted | PullEntries | Batch | Diverged | UpdatePosition | Heartbeat


class Mongod(Node[Member, Msg, MajorityCommitted]):
    term: Durable[int] = 0
    last_vote_term: Durable[int] = 0
    oplog: Durable[list[Op]] = []

    mode: Literal["secondary", "candidate", "primary"] = "secondary"
    ayes: set[Member] = set()
    positions: dict[Member, int] = {m: 0 for m in Member}
    committed: int = 0

    def optime(self, ts: int) -> OpTime:
        return OpTime(self.oplog[ts - 1].term if ts > 0 else 0, ts)

    def last(self) -> OpTime:
        return self.optime(len(self.oplog))

    def tell_others(self, msg: Msg) -> None:
        for m in Member:
            if m != self.me:
                self.send(m, msg)

    def on_start(self) -> None:
        self.set_timer("election", 1000)
        self.set_timer("sync", 100)

    def on_timeout(self, timer: str) -> None:
        if timer == "election":
            self.set_timer("election", 1000)
            if self.mode != "primary":
                self.term += 1
                self.last_vote_term = self.term
                self.mode = "candidate"
                self.ayes = {self.me}
                self.tell_others(RequestVotes(self.term, self.last()))
            return
        self.set_timer("sync", 100)
        if self.mode == "primary":
            self.tell_others(Heartbeat(self.term, self.optime(self.committed)))
        elif self.mode == "secondary":
            self.tell_others(PullEntries(self.term, self.last()))  # anybody may be the source

    def on_request(self, request: Insert) -> None:
        if self.mode == "primary":
            self.oplog.append(Op(self.term, request.doc))
            self.positions[self.me] = len(self.oplog)

    def on_message(self, sender: Member, message: Msg) -> None:
        if message.term > self.term:
            self.term = message.term
            self.mode = "secondary"

        match message:
            case RequestVotes(term=t, last=theirs):
                if t == self.term and self.last_vote_term < t and theirs >= self.last():
                    self.last_vote_term = t
                    self.send(sender, VoteGranted(t))

            case VoteGranted(term=t):
                if t == self.term and self.mode == "candidate":
                    self.ayes.add(sender)
                    if len(self.ayes) > len(Member) // 2:
                        self.mode = "primary"
                        self.positions = {m: 0 for m in Member}

            case PullEntries(after=after):
                if after.ts <= len(self.oplog) and self.optime(after.ts) == after:
                    if after.ts < len(self.oplog):
                        self.send(sender, Batch(self.term, after, tuple(self.oplog[after.ts :])))
                else:
                    self.send(sender, Diverged(self.term, after, self.last()))

            case Batch(after=after, ops=ops):
                # The source's term does not matter: it may be lower than ours.
                if self.mode == "secondary" and after == self.last():
                    self.oplog.extend(ops)
                    self.tell_others(UpdatePosition(self.term, self.last()))

            case Diverged(after=after, source_last=theirs):
                if self.mode == "secondary" and after == self.last():
                    if self.oplog and theirs.term > after.term:
                        self.oplog.pop()

            case UpdatePosition(term=t, position=p):
                if self.mode == "primary" and t == self.term and p.term == self.term:
                    self.positions[sender] = max(self.positions[sender], p.ts)
                    copies = sum(1 for m in Member if self.positions[m] >= p.ts)
                    if copies > len(Member) // 2:
                        self.advance_commit_point(p.ts)

            case Heartbeat(term=t, commit_point=point):
                if t == self.term:
                    self.mode = "secondary"
                    self.set_timer("election", 1000)
                if point.term == self.last().term:  # we are on the committed branch
                    self.advance_commit_point(min(point.ts, len(self.oplog)))

    def advance_commit_point(self, ts: int) -> None:
        while self.committed < ts:
            self.committed += 1
            self.output(MajorityCommitted(self.committed, self.oplog[self.committed - 1].doc))


class ReplicaSet(Cluster[Mongod]):
    @invariant
    def committed_writes_agree(self) -> bool:
        return not any(
            x.ts == y.ts and x.doc != y.doc for _, x in self.outputs for _, y in self.outputs
        )

    @constraint
    def two_terms_one_write(self) -> bool:
        return all(self.nodes[m].term <= 2 and len(self.nodes[m].oplog) <= 1 for m in Member)


MODELS = [Model(name="rs", protocol=ReplicaSet, sizes={Member: 3, Doc: 2}, expect=Holds())]
