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


from ballotproof.spec.machine.language import fact
from ballotproof.spec.machine.paxos import History


@fact
def blocks_are_proposals(h: History, node: DiskBlocks) -> bool:
    return all(
        a.ballot.proposer == owner
        and h.proposes(a.ballot, 1, a.value)
        and h.has_joined(node.me, a.ballot)
        for owner, a in node.blocks.items()
    )


@fact
def read_blocks_are_proposals(h: History, sender: Id, to: Id, m: ReadBack) -> bool:
    return (
        m.ballot <= m.mbal
        and h.has_joined(sender, m.mbal)
        and all(a.ballot <= m.mbal and h.proposes(a.ballot, 1, a.value) for a in m.blocks)
    )


@fact
def clean_read_is_a_vote_or_a_promise(h: History, sender: Id, to: Id, m: ReadBack) -> bool:
    if m.mbal > m.ballot:
        return True
    if m.phase_2:
        return h.has_voted(sender, m.ballot, 1)
    return h.reports(sender, m.ballot, 1, None) or any(
        h.reports(sender, m.ballot, 1, a.ballot) for a in m.blocks
    )
