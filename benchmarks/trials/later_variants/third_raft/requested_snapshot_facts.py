"""A follower asks for a snapshot although its log is not behind, and replaces its log and its
state machine by it. Until then it takes no entries.

Source: raft-rs, Raft::request_snapshot and pending_request_snapshot, with the later fix that asks
for the last index of the log, and only if that entry is of the current term.
"""

from ballotproof import record
from ballotproof.spec.machine.language import fact
from ballotproof.spec.machine.raft import History
from ballotproof.spec.nodes.raft import AppendEntries, Id, Message, Role, Submit
from ballotproof.spec.nodes.raft_snapshots import InstallSnapshot, RaftSnapshots


@record
class Rebuild:
    """An operator's request to a follower."""


@record
class NeedSnapshot:
    term: int
    index: int  # the snapshot must reach at least this far


class RequestedSnapshot(RaftSnapshots):
    wanted: int = 0  # the index of the pending request; 0 if there is none

    def on_request(self, request: Submit | Rebuild) -> None:
        if isinstance(request, Rebuild):
            if self.role == Role.FOLLOWER and self.term_at(len(self.log)) == self.current_term:
                self.wanted = len(self.log)
        else:
            super().on_request(request)

    def enter_term(self, term: int) -> None:
        super().enter_term(term)
        self.wanted = 0

    def on_append_entries(self, sender: Id, m: AppendEntries) -> None:
        if self.wanted > 0:
            last = len(self.log)  # the leader may need this acknowledgement to commit that far
            self.send(sender, NeedSnapshot(self.current_term, self.wanted))
            super().on_append_entries(sender, AppendEntries(m.term, last, m.term, None, 0))
        else:
            super().on_append_entries(sender, m)

    def on_need_snapshot(self, sender: Id, m: NeedSnapshot) -> None:
        if self.snapshot.index < m.index <= self.commit_index:
            self.take_snapshot()
        if m.index <= self.snapshot.index:
            self.send(sender, InstallSnapshot(self.current_term, self.snapshot))

    def on_install_snapshot(self, sender: Id, m: InstallSnapshot) -> None:
        if 0 < self.wanted <= m.snapshot.index:
            self.wanted = 0
            self.compact(m.snapshot, ())
            if self.is_news(m.snapshot):
                self.restore()
            else:
                self.value = m.snapshot.value
        super().on_install_snapshot(sender, m)

    def on_message(self, sender: Id, message: Message | InstallSnapshot | NeedSnapshot) -> None:
        if isinstance(message, NeedSnapshot):
            if message.term == self.current_term and self.role == Role.LEADER:
                self.on_need_snapshot(sender, message)
        else:
            super().on_message(sender, message)


@fact
def request_covers_the_log(h: History, node: RequestedSnapshot) -> bool:
    return node.wanted == 0 or (
        node.role == Role.FOLLOWER
        and node.wanted == len(node.log)
        and node.term_at(len(node.log)) == node.current_term
    )
