"""Raft with pre-vote.

Source: etcd-io/etcd issue 8501. There the state arose in a rolling upgrade; here lost messages
produce it.

The bug: a pre-vote for an earlier term is dropped in silence. The server with the best log
never learns the term, and the one with the highest term never gets its vote.
"""

from ballotproof import Cluster, Holds, Model, record
from ballotproof.spec.nodes.raft import (
    ELECTION_TIMEOUT_MS,
    AppendEntries,
    Command,
    Id,
    Message,
    Raft,
    RaftCluster,
    RequestVote,
    Role,
)


@record
class PreVote:
    request: RequestVote


@record
class Granted:
    term: int  # the one that was asked for


@record
class Outdated:
    term: int  # the sender's own


class Server(Raft):
    grants: frozenset[Id] = frozenset()

    def enter_term(self, term: int) -> None:
        super().enter_term(term)
        self.grants = frozenset()

    def start_election(self) -> None:
        last = len(self.log)
        self.grants = frozenset()
        self.set_timer("timer", ELECTION_TIMEOUT_MS)
        self.broadcast(PreVote(RequestVote(self.current_term + 1, last, self.term_at(last))))

    def on_pre_vote(self, sender: Id, m: RequestVote) -> None:
        if m.term < self.current_term:  # the bug
            return
        if m.term <= self.current_term:
            self.send(sender, Outdated(self.current_term))
        elif self.is_up_to_date(m):
            self.send(sender, Granted(m.term))

    def on_message(self, sender: Id, message: Message | PreVote | Granted | Outdated) -> None:
        if isinstance(message, PreVote):
            self.on_pre_vote(sender, message.request)
        elif isinstance(message, Granted):
            if message.term == self.current_term + 1 and self.role != Role.LEADER:
                self.grants |= {sender}
                if self.is_election_quorum(self.grants | {self.me}):
                    super().start_election()
        elif isinstance(message, Outdated):
            if message.term > self.current_term:
                self.enter_term(message.term)
        elif isinstance(message, AppendEntries) and message.term < self.current_term:
            self.send(sender, Outdated(self.current_term))
        else:
            super().on_message(sender, message)


class Group(RaftCluster, Cluster[Server]):
    """The properties of Raft, for these servers."""


MODELS = [
    Model(
        name="3 servers",
        protocol=Group,
        sizes={Id: 3, Command: 1},
        constants={"max_term": 2, "max_log": 2},
        expect=Holds(),
    )
]
