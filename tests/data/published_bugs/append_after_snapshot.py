"""Raft with snapshots.

Source: RedisLabs/raft issue 49, and willemt/raft pull request 118 (its first item).

Avoided here: a follower with a snapshot takes a repeated message with previous index 0 to
continue the snapshot, and stores the first entry again at a later index.
"""

from ballotproof import Cluster, Durable, Holds, Model, record
from ballotproof.spec.nodes.raft import (
    ELECTION_TIMEOUT_MS,
    AppendEntries,
    AppendReply,
    Command,
    Entry,
    Id,
    Message,
    Raft,
    RaftCluster,
    Role,
    Submit,
)


@record
class Compact:
    """An operator asks for a snapshot."""


@record
class InstallSnapshot:
    term: int
    entries: tuple[Entry, ...]  # they stand for the state that they produce


class Server(Raft):
    compacted: Durable[int] = 0  # log[:compacted] is the snapshot, and is sent only as a whole

    def on_start(self) -> None:
        super().on_start()
        self.commit(self.compacted)

    def on_request(self, request: Submit | Compact) -> None:
        if isinstance(request, Submit):
            super().on_request(request)
        else:
            self.compacted = self.commit_index

    def send_append_entries(self, peer: Id) -> None:
        if self.next_index[peer] <= self.compacted:
            self.send(peer, InstallSnapshot(self.current_term, self.log[: self.compacted]))
        else:
            super().send_append_entries(peer)

    def follow(self) -> None:
        self.role = Role.FOLLOWER
        self.votes = frozenset()
        self.set_timer("timer", ELECTION_TIMEOUT_MS)

    def on_message(self, sender: Id, message: Message | InstallSnapshot) -> None:
        if isinstance(message, InstallSnapshot):
            if message.term > self.current_term:
                self.enter_term(message.term)
            if message.term == self.current_term:
                self.on_snapshot(sender, message)
        else:
            super().on_message(sender, message)

    def on_snapshot(self, sender: Id, m: InstallSnapshot) -> None:
        self.follow()
        last = len(m.entries)
        if last > self.commit_index:
            if self.term_at(last) != m.entries[-1].term:
                self.log = m.entries
            self.commit(last)
            self.compacted = last
        self.send(sender, AppendReply(self.current_term, True, last))

    def on_append_entries(self, sender: Id, m: AppendEntries) -> None:
        if m.prev_log_index >= self.compacted:
            super().on_append_entries(sender, m)
        else:
            self.follow()
            self.send(sender, AppendReply(self.current_term, True, self.compacted))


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
