# UNSAFE twin. Faulty handler: on_voted (message Voted). It frees its vote, but still counts it.
"""Servers announce their votes. A candidate that sees that nobody can win stands again sooner.

Source: Tarantool 2.10, split vote detection (tarantool/tarantool issue 5285, raft_check_split_vote).
"""

from ballotproof import record
from ballotproof.spec.nodes.raft import ELECTION_TIMEOUT_MS, Id, Message, Raft, RequestVote, Role

RETRY_MS = ELECTION_TIMEOUT_MS // 10


@record
class Voted:
    term: int
    candidate: Id


class SplitVoteDetection(Raft):
    cast: dict[Id, Id] = {}  # the known votes of this term

    def enter_term(self, term: int) -> None:
        super().enter_term(term)
        self.cast = {}

    def start_election(self) -> None:
        super().start_election()
        self.announce(self.me)

    def on_request_vote(self, sender: Id, m: RequestVote) -> None:
        super().on_request_vote(sender, m)
        if self.voted_for == sender:
            self.announce(sender)

    def announce(self, candidate: Id) -> None:
        self.cast[self.me] = candidate
        for peer in Id:
            if peer != self.me:
                self.send(peer, Voted(self.current_term, candidate))

    def can_win(self, candidate: Id) -> bool:
        return self.is_election_quorum(
            frozenset(s for s in Id if s not in self.cast or self.cast[s] == candidate)
        )

    def on_voted(self, sender: Id, m: Voted) -> None:
        if self.role == Role.CANDIDATE and sender not in self.cast:
            self.cast[sender] = m.candidate
            if not any(self.can_win(c) for c in Id):
                self.voted_for = None  # BUG
                self.set_timer("timer", RETRY_MS)

    def on_message(self, sender: Id, message: Message | Voted) -> None:
        if isinstance(message, Voted):
            if message.term > self.current_term:
                self.enter_term(message.term)
            if message.term == self.current_term:
                self.on_voted(sender, message)
        else:
            super().on_message(sender, message)
