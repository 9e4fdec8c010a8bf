"""Disk Paxos: processors agree through disks that can only be read and written.

**Problem** An acceptor compares ballots before it votes. A disk compares nothing. Can a single
processor that works, and a majority of disks, still choose a value?

**Idea** Each processor has a block of its own on every disk. In either phase it first writes its
block, and *then* reads all the others on that disk; if it sees a higher ballot, it gives up. A
phase ends when that is done on a quorum of disks. Of two processors that use one disk, at least one
reads what the other has written: either the lower ballot gives up, or the higher finds its value.

**Source** E. Gafni, L. Lamport, "Disk Paxos" (Distributed Computing 16(1), 2003): the Disk Synod
algorithm. Its *mbal* is `ballot` here, and *bal* with *inp* is `vote`.

**Modelled** Each read and each write of a block is a step. A processor may give up its ballot at
any time, and so a read that finds a higher one needs no step. Of the blocks read it keeps the
highest vote. A disk that fails takes no step. :class:`RecoveringDiskPaxos` adds processors that
lose their memory.

**Left out** The processors' input values. A processor that finds no earlier vote may propose any
value.
"""

from __future__ import annotations

from enum import Enum

from ..consensus import Consensus, Value
from ..lang import (
    Const,
    Holds,
    Map,
    Model,
    Protocol,
    QuorumOf,
    Set,
    Sort,
    action,
    assumption,
    fill,
    invariant,
    reachable,
    record,
    refines,
    require,
)
from ..voting import Ballot, Vote

# ------------------------------------------------------------------------------- constants


class Processor(Sort):
    """Whoever wants a value chosen."""


class Disk(Sort):
    """Storage that all processors reach."""


class DiskQuorum(QuorumOf[Disk]):
    """Enough disks; any two quorums have a disk in common."""


class Phase(Enum):
    """What a processor is doing."""

    IDLE = 0
    ONE = 1
    TWO = 2


@record
class Block:
    """The ballot that a processor is in, and what it proposed last. The first ballot is
    nobody's."""

    ballot: Ballot
    vote: Vote | None


class DiskPaxos(Protocol):
    """The Disk Synod algorithm."""

    owners = Const[frozenset[tuple[Ballot, Processor]]]()  # who may use which ballot

    disk: Map[tuple[Disk, Processor], Block]
    block: Map[Processor, Block]  # its own block, in memory
    phase: Map[Processor, Phase]
    done: Map[tuple[Processor, Disk], frozenset[Processor]]  # blocks written or read in this phase
    highest: Map[Processor, Vote | None]  # the highest vote that it knows of
    committed: Set[Vote]  # history: with what phase 2 has ended

    @assumption
    def ballots_disjoint(self) -> bool:
        """No two processors share a ballot."""
        return all(
            p == q
            for b in Ballot
            for p in Processor
            for q in Processor
            if (b, p) in self.owners and (b, q) in self.owners
        )

    def init(self) -> None:
        self.disk = fill((Disk, Processor), Block(Ballot.first(), None))
        self.block = fill(Processor, Block(Ballot.first(), None))
        self.phase = fill(Processor, Phase.IDLE)
        self.done = fill((Processor, Disk), frozenset[Processor]())
        self.highest = fill(Processor, None)
        self.committed = Set()

    def enter(self, p: Processor, phase: Phase) -> None:
        """A phase begins with nothing written and nothing read."""
        self.phase[p] = phase
        self.highest[p] = self.block[p].vote
        for d in Disk:
            self.done[p, d] = frozenset()

    # ----------------------------------------------------------------------------- actions
    @action
    def start(self, p: Processor, b: Ballot) -> None:
        """Begin phase 1 of a higher ballot."""
        require((b, p) in self.owners and b > self.block[p].ballot)
        self.block[p] = Block(b, self.block[p].vote)
        self.enter(p, Phase.ONE)

    @action
    def write(self, p: Processor, d: Disk) -> None:
        """A processor writes its own block to a disk."""
        require(self.phase[p] != Phase.IDLE and p not in self.done[p, d])
        self.disk[d, p] = self.block[p]
        self.done[p, d] = self.done[p, d] | {p}

    @action
    def read(self, p: Processor, d: Disk, other: Processor) -> None:
        """After writing its own block to a disk, a processor reads another's block there. The step
        is possible only if that block has no higher ballot."""
        require(p in self.done[p, d] and other not in self.done[p, d])
        found = self.disk[d, other]
        require(found.ballot < self.block[p].ballot)
        self.done[p, d] = self.done[p, d] | {other}
        if self.is_above(found.vote, self.highest[p]):
            self.highest[p] = found.vote

    def is_above(self, w: Vote | None, u: Vote | None) -> bool:
        """Vote w is of a higher ballot than u, where None is below every vote."""
        return w is not None and (u is None or w.ballot > u.ballot)

    @action
    def propose(self, p: Processor, q: DiskQuorum, v: Value) -> None:
        """End phase 1. Take the value of the highest vote, or any if there is none."""
        require(self.phase[p] == Phase.ONE and self.completed(p, q))
        found = self.highest[p]
        require(found is None or found.value == v)
        b = self.block[p].ballot
        self.block[p] = Block(b, Vote(b, v))
        self.enter(p, Phase.TWO)

    def completed(self, p: Processor, q: DiskQuorum) -> bool:
        """On each disk of q, processor p has written its block and read all others."""
        return all(other in self.done[p, d] for d in q for other in Processor)

    @action
    def commit(self, p: Processor, q: DiskQuorum) -> None:
        """End phase 2. Whoever starts a higher ballot will find the value."""
        require(self.phase[p] == Phase.TWO and self.completed(p, q))
        vote = self.block[p].vote
        if vote is not None:
            self.committed.add(vote)
        self.enter(p, Phase.IDLE)

    # -------------------------------------------------------------------------- properties
    @invariant
    def agreement(self) -> bool:
        """All processors that end phase 2 do so with one value (P1)."""
        return all(w.value == u.value for w in self.committed for u in self.committed)

    @reachable
    def committed_twice(self) -> bool:
        """Two ballots can come to their end."""
        return any(w.ballot < u.ballot for w in self.committed for u in self.committed)

    # -------------------------------------------------------------------------- refinement
    @refines(Consensus)
    def consensus(self) -> Consensus:
        """The first `commit` chooses."""
        return Consensus(chosen=Set({w.value for w in self.committed}))


class RecoveringDiskPaxos(DiskPaxos):
    """The same, with processors that have no storage but the disks."""

    @action
    def recover(self, p: Processor, q: DiskQuorum, latest: Disk) -> None:
        """Phase 0. After a failure, read its own block on a quorum of disks, and go on from the
        highest ballot and the highest vote. No other processor writes that block, so these reads
        can be modelled as one step."""
        vote = self.disk[latest, p].vote
        require(latest in q and not any(self.is_above(self.disk[d, p].vote, vote) for d in q))
        self.block[p] = Block(max(self.disk[d, p].ballot for d in q), vote)
        self.enter(p, Phase.IDLE)


# Ballots are counted without the first.
MODELS = [
    Model(
        name="2 processors, 2 disks, 2 ballots",
        protocol=DiskPaxos,
        sizes={Processor: 2, Disk: 2, Ballot: 3, Value: 2},
        constants={"owners": {(1, 1), (2, 2)}},
        expect=Holds(states=810, depth=23),
    ),
    Model(
        name="2 processors, 3 disks, 3 ballots, recovery",
        protocol=RecoveringDiskPaxos,
        sizes={Processor: 2, Disk: 3, Ballot: 4, Value: 2},
        constants={"owners": {(1, 1), (2, 2), (3, 1)}},
        symmetry=True,
        slow=True,
        expect=Holds(states=68_003, depth=38),
    ),
]

# What `check` goes on to, for a variant.
COMPANIONS = {
    DiskPaxos: {
        "proof": "ballotproof.proofs.paxos.disk",
        "instances": ["Disk=3 Ballot=4 owners=1:1,2:2,3:1"],
    }
}
