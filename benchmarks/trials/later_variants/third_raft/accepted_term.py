"""A follower whose whole log is a prefix of its leader's takes the commit index from any append,
even from one that it refuses or that ends before its log does.

Source: CockroachDB's fork of etcd-raft, raftLog.accTerm and commitTo(LogMark) (P. Kalinnikov, 2024).
"""

from ballotproof.spec.nodes.features import Pipelining
from ballotproof.spec.nodes.raft import AppendEntries, Id


class AcceptedTerm(Pipelining):
    acc_term: int = 0  # the latest term whose leader's log was seen to begin with this whole log

    def acknowledge(self, leader: Id, index: int) -> None:
        if index == len(self.log):
            self.acc_term = self.current_term
        super().acknowledge(leader, index)

    def on_append_entries(self, sender: Id, m: AppendEntries) -> None:
        super().on_append_entries(sender, m)
        if self.acc_term == m.term:
            self.commit(min(m.leader_commit, len(self.log)))
