"""A read is also confirmed by the commit of any entry that was appended after the read arrived.

Source: Katsarakis et al., "The LAW Theorem: Local Reads and Linearizable Asynchronous Replication"
(VLDB 2025): in Lazy-ALRs, a timely write serves as the sync. Without one, ReadIndex's round does.
"""

from ballotproof import record
from ballotproof.spec.machine.language import fact
from ballotproof.spec.machine.raft import History
from ballotproof.spec.nodes.features import ReadAt, ReadIndex
from ballotproof.spec.nodes.raft import Id, Role


@record
class Sync:
    number: int  # of the read
    index: int  # the commit of this entry confirms it


class WriteConfirmsRead(ReadIndex):
    syncs: dict[Id, Sync] = {}  # a leader's, for the latest read of each server

    def on_ask_index(self, reader: Id, number: int) -> None:
        if reader not in self.syncs or self.syncs[reader].number < number:
            self.syncs[reader] = Sync(number, len(self.log) + 1)
        super().on_ask_index(reader, number)

    def commit(self, index: int) -> None:
        before = self.committed_index()
        super().commit(index)
        if self.role == Role.LEADER:
            for reader in Id:
                if reader in self.syncs and before < self.syncs[reader].index <= index:
                    self.send(reader, ReadAt(self.syncs[reader].number, self.read_index()))

    def enter_term(self, term: int) -> None:
        super().enter_term(term)
        self.syncs = {}


@fact
def syncs_are_of_reads(h: History, node: WriteConfirmsRead) -> bool:
    return all(
        h.is_used(r, node.syncs[r].number)
        and node.syncs[r].index >= 1
        and h.term_then(r, node.syncs[r].number, node.me) <= node.current_term
        for r in Id
        if r in node.syncs
    )


@fact
def later_acks_confirm(h: History, node: WriteConfirmsRead) -> bool:
    """Whoever has stored the sync's entry was in no later term when the read began."""
    return all(
        h.term_then(r, node.syncs[r].number, s) <= node.current_term
        for r in Id
        if r in node.syncs
        for s in Id
        if h.has_acked(s, node.current_term, node.syncs[r].index)
    )
