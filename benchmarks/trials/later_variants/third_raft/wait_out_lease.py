"""A lease does not hold up elections. A vote says how long the old lease may still last, and the
new leader commits nothing until then.

Source: YugabyteDB's leader leases (remaining_leader_lease_duration_ms in a vote's response);
"Low Latency Reads in Geo-Distributed SQL with Raft Leader Leases" (2019).
"""

from ballotproof import record
from ballotproof.spec.nodes.features import AnyMessage, LeaseReads
from ballotproof.spec.nodes.raft import ELECTION_TIMEOUT_MS, Id, RequestVote, Role, Vote


@record
class LeaseVote(Vote):
    remaining: int  # of the voter's promise, in ms; a promise has a margin for drift


class WaitOutLease(LeaseReads):
    old_lease_until: int = 0  # by the reports of the voters, on this server's clock

    def is_bound(self) -> bool:
        return False

    def on_request_vote(self, sender: Id, m: RequestVote) -> None:
        if self.voted_for in (None, sender) and self.is_up_to_date(m):
            self.voted_for = sender
            self.set_timer("timer", ELECTION_TIMEOUT_MS)
            self.send(sender, LeaseVote(self.current_term, max(0, self.promised_until - self.now)))

    def on_message(self, sender: Id, message: AnyMessage | LeaseVote) -> None:
        if isinstance(message, LeaseVote):
            if message.term == self.current_term and self.role == Role.CANDIDATE:
                self.old_lease_until = max(self.old_lease_until, self.now + message.remaining)
        super().on_message(sender, message)

    def may_commit(self, index: int) -> bool:
        is_over = self.now >= max(self.old_lease_until, self.promised_until)
        return is_over and super().may_commit(index)

    def replicate(self) -> None:
        self.advance_commit(len(self.log))  # the old lease may have ended since the last reply
        super().replicate()
