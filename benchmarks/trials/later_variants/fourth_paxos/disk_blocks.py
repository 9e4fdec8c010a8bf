"""Disk Paxos: an acceptor is a disk with a block for each proposer, and never refuses a write.

In each phase a proposer writes its block and reads all blocks back. It does not count a disk on
which it finds a higher ballot. Of the blocks' mbal only the greatest matters: that is `promised`.

Source: E. Gafni and L. Lamport, "Disk Paxos" (2003), the Disk Synod algorithm.
"""

from ballotproof import Durable, record
from ballotproof.spec.nodes.paxos import (
    Accept, Accepted, Ballot, Id, Message, Paxos, Prepare, Promise,
)


@record
class ReadBack:
    ballot: Ballot  # of the write
    phase_2: bool
    mbal: Ballot  # the greatest on the disk
    blocks: frozenset[Accept]


class DiskBlocks(Paxos):
    blocks: Durable[dict[Id, Accept]] = {}  # the latest proposal of each proposer

    def read_back(self, to: Id, ballot: Ballot, phase_2: bool) -> None:
        mbal = ballot if self.promised is None else max(ballot, self.promised)
        self.promised = mbal
        self.send(to, ReadBack(ballot, phase_2, mbal, frozenset(self.blocks.values())))

    def on_prepare(self, sender: Id, m: Prepare) -> None:
        self.read_back(sender, m.ballot, False)

    def on_accept(self, sender: Id, m: Accept) -> None:
        if sender not in self.blocks or self.blocks[sender].ballot < m.ballot:
            self.blocks[sender] = m  # a late write does not undo its owner's next one
        self.read_back(sender, m.ballot, True)

    def on_read_back(self, sender: Id, m: ReadBack) -> None:
        if m.mbal > m.ballot:
            return
        if m.phase_2:
            self.on_accepted(sender, Accepted(m.ballot))
        elif m.blocks:
            self.on_promise(sender, Promise(m.ballot, max(m.blocks, key=lambda a: a.ballot)))
        else:
            self.on_promise(sender, Promise(m.ballot, None))

    def on_message(self, sender: Id, message: Message | ReadBack) -> None:
        if isinstance(message, ReadBack):
            self.on_read_back(sender, message)
        else:
            super().on_message(sender, message)
