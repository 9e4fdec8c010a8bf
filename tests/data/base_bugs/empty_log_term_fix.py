"""Fixed: a candidate whose whole log is compacted claims a last term of 0.

Tracker: https://github.com/RedisLabs/raft/pull/2 (fixed by pull/14)

Kind: stall.

Failing run before the fix: All three servers apply entry 1 of term 1 and compact it, and then
the leader restarts. Every candidate now claims term 0 for its last entry, while every voter
compares that with the term 1 of its snapshot. Nobody gets a vote again.

The fix: The helper falls back to the term of the snapshot, and the voter's test calls the same
helper.
"""

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import ELECTION_TIMEOUT_MS, Id, RequestVote, Role
from ballotproof.spec.nodes.raft_snapshots import MODELS as KNOWN
from ballotproof.spec.nodes.raft_snapshots import RaftSnapshots, SnapshotsCluster


class EmptyLogTermNode(RaftSnapshots):
    def last_log_term(self) -> int:
        if len(self.log) > self.snapshot.index:
            return self.term_at(len(self.log))
        return self.snapshot.placeholder.term

    def start_election(self) -> None:
        self.enter_term(self.current_term + 1)
        self.role = Role.CANDIDATE
        self.voted_for = self.me
        self.set_timer("timer", ELECTION_TIMEOUT_MS)
        for peer in Id:
            if peer != self.me:
                self.send(peer, RequestVote(self.current_term, len(self.log), self.last_log_term()))
        self.on_vote(self.me)

    def is_up_to_date(self, m: RequestVote) -> bool:
        return (m.last_log_term, m.last_log_index) >= (self.last_log_term(), len(self.log))


class EmptyLogTerm(SnapshotsCluster, Cluster[EmptyLogTermNode]): ...


MODELS = [replace(model, protocol=EmptyLogTerm, expect=None) for model in KNOWN]
