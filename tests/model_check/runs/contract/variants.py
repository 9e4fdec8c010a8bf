"""Variants that keep or break one clause of the contract. They are model-written."""

from dataclasses import replace

from ballotproof import Const, Durable, invariant, record
from ballotproof.spec.nodes import multi_paxos, paxos
from ballotproof.spec.nodes.raft import (
    Applied,
    Command,
    Entry,
    Id,
    Message,
    Raft,
    RaftCluster,
    RaftRegister,
    Read,
    Role,
    Submit,
)
from ballotproof.spec.nodes.raft_members import RaftMembers
from ballotproof.spec.nodes.raft_snapshots import InstallSnapshot, RaftSnapshots, Snapshot


class Skips(Raft):
    def commit(self, index: int) -> None:
        if index > self.commit_index:
            self.output(Applied(index, self.log[index - 1]))
            self.commit_index = index


class SkipsOnPurpose(Skips):
    contract = Raft.contract.without("order")


class Repeats(Raft):
    def become_leader(self) -> None:
        self.commit_index = 0
        super().become_leader()


class Backwards(Raft):
    """After each step, the set of outputs and every field are those of Raft."""

    def commit(self, index: int) -> None:
        for i in range(self.commit_index, index):
            mirrored = index + self.commit_index - i
            self.output(Applied(mirrored, self.log[mirrored - 1]))
        self.commit_index = max(self.commit_index, index)


class AnyOrder(multi_paxos.MultiPaxos):
    def learn(self, m: multi_paxos.Chosen) -> None:
        if m.slot not in self.chosen:
            self.output(multi_paxos.Applied(m.slot, m.command))
        self.chosen[m.slot] = m


class GoesBack(RaftSnapshots):
    def is_news(self, snapshot: Snapshot) -> bool:
        return snapshot.index > self.snapshot.index


class Resumes(Raft):
    commit_index: Durable[int] = 0


@record
class Transfer:
    term: int
    log: tuple[Entry, ...]


class OwnSnapshots(Raft):
    def send_append_entries(self, peer: Id) -> None:
        super().send_append_entries(peer)
        self.send(peer, Transfer(self.current_term, self.log[: self.commit_index]))

    def on_message(self, sender: Id, message: Message | Transfer) -> None:
        if not isinstance(message, Transfer):
            super().on_message(sender, message)
        elif message.term == self.current_term and len(message.log) > len(self.log):
            self.log = message.log
            self.commit_index = len(message.log)


class Invents(Raft):
    def become_leader(self) -> None:
        super().become_leader()
        for command in Command:
            self.output(Applied(0, Entry(0, command)))


class HasFavourite(paxos.Paxos):
    favourite = Const[paxos.Value]()

    def propose(self, value: paxos.Value) -> None:
        super().propose(self.favourite)


class ShunsOne(paxos.Paxos):
    shunned = Const[paxos.Value]()

    def propose(self, value: paxos.Value) -> None:
        if value != self.shunned:
            super().propose(value)


class SwapsOne(ShunsOne):
    def propose(self, value: paxos.Value) -> None:
        paxos.Paxos.propose(self, value if value == self.shunned else self.shunned)


@record
class NotLeader:
    command: Command


class Redirects(Raft):
    def on_request(self, request: Submit) -> None:
        if self.role != Role.LEADER:
            self.output(NotLeader(request.command))
        super().on_request(request)


class IgnoresReads(RaftRegister):
    def on_request(self, request: Read | Submit) -> None:
        self.awaited = 0
        if isinstance(request, Submit):
            super().on_request(request)


class PromisesFollowerReads(RaftRegister):
    contract = replace(Raft.contract, every_node_replies=(Read,))


class Bypasses(Raft):
    def become_leader(self) -> None:
        super().become_leader()
        if self.commit_index > 0:
            super().output(Applied(1, self.log[0]))


class ChangesOnce(RaftMembers):
    def is_change_pending(self) -> bool:
        return self.last_change(len(self.log)) >= self.commit_index


class WaitsForCommand(RaftMembers):
    def change_voters(self, voters: frozenset[Id]) -> None:
        if self.has_committed_in_term():
            super().change_voters(voters)


class OneHeartbeat(Raft):
    def replicate(self) -> None:
        super().replicate()
        self.cancel_timer("timer")


class SilentSnapshots(RaftSnapshots):
    def on_install_snapshot(self, sender: Id, m: InstallSnapshot) -> None:
        if self.is_news(m.snapshot):
            self.compact(m.snapshot, self.entries_after(m.snapshot))
            self.restore()


class Stalls(Raft):
    contract = Raft.contract.without("progress")


class StallsWithSnapshots(Stalls, RaftSnapshots): ...


class TakesName(RaftCluster):
    @invariant
    def counts_its_outputs(self) -> bool:
        return all(self.nodes[n].commit_index >= 0 for n in Id)
