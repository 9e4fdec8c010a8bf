"""The winner of an election first fetches the entries that others have beyond its log.

Source: MongoDB's primary catch-up phase (settings.catchUpTimeoutMillis); Zhou and Mu,
"Fault-Tolerant Replication with Pull-Based Consensus in MongoDB" (NSDI 2021), on preserving
uncommitted oplog entries. The winner stays a candidate until the phase ends.
"""

from ballotproof import record
from ballotproof.spec.nodes.raft import Entry, Id, Message, Raft, Role

CATCH_UP_MS = 20


@record
class Fetch:
    term: int
    last_log_index: int
    last_log_term: int


@record
class Fetched:
    term: int
    index: int
    entry: Entry


class PrimaryCatchUp(Raft):
    is_catching_up: bool = False

    def become_leader(self) -> None:
        if not self.is_catching_up:
            self.is_catching_up = True
            self.set_timer("catch_up", CATCH_UP_MS)
            for peer in Id:
                if peer != self.me:
                    self.fetch_from(peer)

    def fetch_from(self, peer: Id) -> None:
        last = len(self.log)
        self.send(peer, Fetch(self.current_term, last, self.term_at(last)))

    def on_fetch(self, sender: Id, m: Fetch) -> None:
        last = m.last_log_index
        if last < len(self.log) and self.term_at(last) == m.last_log_term:
            self.send(sender, Fetched(self.current_term, last + 1, self.log[last]))

    def on_fetched(self, sender: Id, m: Fetched) -> None:
        if self.is_catching_up and m.index == len(self.log) + 1:
            self.log += (m.entry,)
            self.fetch_from(sender)

    def on_timeout(self, timer: str) -> None:
        if timer != "catch_up":
            super().on_timeout(timer)
        elif self.is_catching_up and self.role == Role.CANDIDATE:
            self.is_catching_up = False
            super().become_leader()

    def enter_term(self, term: int) -> None:
        super().enter_term(term)
        self.is_catching_up = False
        self.cancel_timer("catch_up")

    def on_message(self, sender: Id, message: Message | Fetch | Fetched) -> None:
        if message.term > self.current_term:
            self.enter_term(message.term)
        match message:
            case Fetch():
                if message.term == self.current_term:
                    self.on_fetch(sender, message)
            case Fetched():
                if message.term == self.current_term:
                    self.on_fetched(sender, message)
            case _:
                super().on_message(sender, message)
