"""A leader finds the last matching entry of a follower by binary search, with empty probes.

Source: openraft, ProgressEntry (matching, searching_end, calc_mid).
The last match is at least match_index and below next_index.
"""

from ballotproof.spec.nodes.raft import AppendEntries, AppendReply, Id, Raft, Role


class BisectMatch(Raft):
    def send_append_entries(self, peer: Id) -> None:
        low, end = self.match_index[peer], self.next_index[peer]
        if low < end - 1:
            mid = (low + end) // 2
            term, commit = self.current_term, self.commit_index
            self.send(peer, AppendEntries(term, mid, self.term_at(mid), None, commit))
        else:
            super().send_append_entries(peer)

    def on_append_reply(self, sender: Id, m: AppendReply) -> None:
        if (
            self.role == Role.LEADER
            and m.success
            and self.match_index[sender] < m.index < self.next_index[sender] - 1
        ):
            self.match_index[sender] = m.index  # go on in the upper half
            self.send_append_entries(sender)
        else:
            super().on_append_reply(sender, m)
