# UNSAFE twin. Faulty handler: on_append_entries. It deletes the whole conflicting term, whose first entries may match.
"""A follower deletes a conflicting entry as soon as the consistency check fails on it.

Source: openraft, FollowingHandler::ensure_log_consecutive, which truncates at prev_log_id.
"""

from ballotproof.spec.nodes.raft import AppendEntries, Id, Raft


class TruncateOnRefusal(Raft):
    def on_append_entries(self, sender: Id, m: AppendEntries) -> None:
        prev = m.prev_log_index
        if 0 < prev <= len(self.log) and self.term_at(prev) != m.prev_log_term:
            term = self.term_at(prev)
            while prev > self.commit_index + 1 and self.term_at(prev - 1) == term:  # BUG
                prev -= 1
            self.log = self.log[: prev - 1]
        super().on_append_entries(sender, m)
