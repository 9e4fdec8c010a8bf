"""A follower whose whole log is a prefix of its leader's takes the commit index from any append,
even from one that it refuses or that ends before its log does.

Source: CockroachDB's fork of etcd-raft, raftLog.accTerm and commitTo(LogMark) (P. Kalinnikov, 2024).
"""

from ballotproof.spec.machine.language import fact
from ballotproof.spec.machine.raft import History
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


@fact
def accepted_term_is_past(h: History, node: AcceptedTerm) -> bool:
    return node.acc_term <= node.current_term


@fact
def whole_log_follows(h: History, node: AcceptedTerm) -> bool:
    u = node.current_term
    if u == 0 or node.acc_term != u:
        return True
    return h.elected(u) and len(node.log) <= h.led_length(u) and h.follows(node.me, u, len(node.log))
