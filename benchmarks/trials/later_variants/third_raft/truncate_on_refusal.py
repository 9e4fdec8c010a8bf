"""A follower deletes a conflicting entry as soon as the consistency check fails on it.

Source: openraft, FollowingHandler::ensure_log_consecutive, which truncates at prev_log_id.
"""

from ballotproof.spec.nodes.raft import AppendEntries, Id, Raft


class TruncateOnRefusal(Raft):
    def on_append_entries(self, sender: Id, m: AppendEntries) -> None:
        prev = m.prev_log_index
        if 0 < prev <= len(self.log) and self.term_at(prev) != m.prev_log_term:
            self.log = self.log[: prev - 1]
        super().on_append_entries(sender, m)
