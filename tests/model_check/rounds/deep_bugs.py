"""Variants of the shipped node code whose bugs lie beyond the models of their bases."""

from dataclasses import replace

from ballotproof import Cluster, record
from ballotproof.spec.nodes import abd, lease, paxos, raft


class CommitsAnyTerm(raft.Raft):
    def may_commit(self, index: int) -> bool:
        return True


class PrefersLongerLog(raft.Raft):
    def is_up_to_date(self, m: raft.RequestVote) -> bool:
        return m.last_log_term > self.term_at(len(self.log)) or m.last_log_index >= len(self.log)


class AlwaysTruncates(raft.Raft):
    def store(self, index: int, entry: raft.Entry) -> None:
        self.log = (*self.log[: index - 1], entry)


class FollowerCommits(raft.Raft):
    """Two copies are a majority only of three."""

    def on_append_entries(self, sender: raft.Id, m: raft.AppendEntries) -> None:
        super().on_append_entries(sender, m)
        if m.entry is not None and self.term_at(m.prev_log_index + 1) == self.current_term:
            self.commit(m.prev_log_index + 1)


class CountsVotes(raft.Raft):
    """Counts a repeated vote twice, which is harmless with three servers."""

    count: int = 0

    def enter_term(self, term: int) -> None:
        super().enter_term(term)
        self.count = 0

    def on_vote(self, sender: raft.Id) -> None:
        if self.role == raft.Role.CANDIDATE:
            self.count += 1
            if 2 * self.count > len(raft.Id):
                self.become_leader()


class KeepsMatch(raft.Raft):
    """Keeps the match indices of an earlier leadership."""

    def enter_term(self, term: int) -> None:
        kept = dict(self.match_index)
        super().enter_term(term)
        self.match_index = kept

    def become_leader(self) -> None:
        kept = dict(self.match_index)
        super().become_leader()
        self.match_index = {s: kept.get(s, 0) for s in raft.Id}


class BelievesOldReply(raft.Raft):
    def on_message(self, sender: raft.Id, message: raft.Message) -> None:
        if isinstance(message, raft.AppendReply) and message.term < self.current_term:
            if message.success and message.index <= len(self.log):
                self.on_append_reply(sender, message)
        else:
            super().on_message(sender, message)


class AdoptsLastReport(paxos.Paxos):
    def on_promise(self, sender: paxos.Id, m: paxos.Promise) -> None:
        if m.ballot == self.ballot and m.accepted is not None:
            self.highest = None
        super().on_promise(sender, m)


@record
class Nack:
    promised: paxos.Ballot


class BelievesOldNack(paxos.Paxos):
    """A late refusal lowers the round, and the promises of a used ballot then count again."""

    def on_message(self, sender: paxos.Id, message: paxos.Message | Nack) -> None:
        match message:
            case Nack(promised):
                self.round = promised.round
                self.wanted = self.proposed = None
            case paxos.Prepare(ballot) if self.promised is not None and ballot < self.promised:
                self.send(sender, Nack(self.promised))
            case _:
                super().on_message(sender, message)


class ReadsInOnePhase(abd.Abd):
    def write_back(self) -> None:
        self.reply(self.latest.value)
        self.finish()


class PromisesBriefly(lease.Lease):
    def on_ask(self, sender: lease.Id, m: lease.Ask) -> None:
        if self.now >= self.promised_until or self.promised_to == sender:
            self.promised_until = self.now + 1050
            self.promised_to = sender
            self.send(sender, lease.Grant(m.round))


class Figure8(raft.RaftCluster, Cluster[CommitsAnyTerm]): ...


class Longer(raft.RaftCluster, Cluster[PrefersLongerLog]): ...


class Truncating(raft.RaftCluster, Cluster[AlwaysTruncates]): ...


class Eager(raft.RaftCluster, Cluster[FollowerCommits]): ...


class Counting(raft.RaftCluster, Cluster[CountsVotes]): ...


class StaleMatch(raft.RaftCluster, Cluster[KeepsMatch]): ...


class StaleReply(raft.RaftCluster, Cluster[BelievesOldReply]): ...


class LastReport(paxos.PaxosCluster, Cluster[AdoptsLastReport]): ...


class ReusedBallot(paxos.PaxosCluster, Cluster[BelievesOldNack]): ...


class NoWriteBack(abd.AbdCluster, Cluster[ReadsInOnePhase]): ...


class ShortPromise(lease.LeaseCluster, Cluster[PromisesBriefly]): ...


MODELS = [
    replace(base.MODELS[1], name=cluster.__name__, protocol=cluster, expect=None)
    for base, clusters in {
        raft: [Figure8, Longer, Truncating, Eager, Counting, StaleMatch, StaleReply],
        paxos: [LastReport, ReusedBallot],
        abd: [NoWriteBack],
        lease: [ShortPromise],
    }.items()
    for cluster in clusters
]
