"""Why Disk Paxos is safe: if two processors write and then read a disk, one sees the other.

**Theorem** All processors that end phase 2 do so with one value
(:mod:`ballotproof.spec.paxos.disk`). Processors that lose their memory are not covered by this
proof.

**Idea** Each processor has its own block on every disk. In each phase it writes that block and then
reads the others, on a quorum of disks. Two ballots share a disk. There either the lower ballot sees
the higher one and gives up, or the higher one sees the lower one's vote.

**The argument** A ballot has *passed* a block when its owner has read or written that block in
phase 2. To commit, it must pass all blocks on a quorum of disks (`committed_passed`).

1. Before a ballot passes a block, its owner has written its vote to that disk (`passed_written`).
2. Let processor p be in phase 1 of a higher ballot. If the lower ballot has passed p's block on a
   disk, p reads its vote, or a later one, there. Once p has written its block, the lower ballot can
   no longer pass it (`passed_seen`).
3. So when p ends phase 1, each ballot between the highest vote that it read and its own is blocked
   on a quorum of disks. By induction, each lower ballot is blocked too, or has the same value
   (`proposals_safe`).
4. Quorums intersect, so a ballot that has committed is not blocked. Every later proposal therefore
   has its value (`agreement`).
"""

from __future__ import annotations

from ...spec.consensus import Value
from ...spec.lang import Model, Proof, Set, action, invariant, record
from ...spec.paxos.disk import Disk, DiskPaxos, DiskQuorum, Phase, Processor
from ...spec.voting import Ballot, Vote


@record
class Passed:
    """In phase 2 of this ballot, its owner has got past the block of a processor on a disk."""

    ballot: Ballot
    disk: Disk
    processor: Processor


class DiskPaxosProof(DiskPaxos):
    """Disk Paxos, remembering what was done in phase 2."""

    proposed: Set[Vote]  # every proposal, with its ballot
    passed: Set[Passed]  # the blocks that each ballot has passed

    def init(self) -> None:
        super().init()
        self.proposed = Set()
        self.passed = Set()

    @action
    def propose(self, p: Processor, q: DiskQuorum, v: Value) -> None:
        super().propose(p, q, v)
        self.proposed.add(Vote(self.block[p].ballot, v))

    @action
    def write(self, p: Processor, d: Disk) -> None:
        super().write(p, d)
        if self.phase[p] == Phase.TWO:
            self.passed.add(Passed(self.block[p].ballot, d, p))

    @action
    def read(self, p: Processor, d: Disk, other: Processor) -> None:
        super().read(p, d, other)
        if self.phase[p] == Phase.TWO:
            self.passed.add(Passed(self.block[p].ballot, d, other))

    def covers(self, w: Vote | None, b: Ballot) -> bool:
        return w is not None and w.ballot >= b

    def is_proposed(self, w: Vote | None) -> bool:
        return w is None or w in self.proposed

    def fits_phase(self, p: Processor) -> bool:
        b, w = self.block[p].ballot, self.block[p].vote
        return (
            (w is None or w.ballot <= b)
            and not self.is_above(w, self.highest[p])
            and (
                self.phase[p] == Phase.IDLE
                or ((b, p) in self.owners and self.covers(w, b) == (self.phase[p] == Phase.TWO))
            )
        )

    @invariant
    def blocks_fit(self) -> bool:
        """A processor works in one of its own ballots, and has a vote of that ballot exactly in
        phase 2. The highest vote that it has seen is at least its own.

        Holds because it starts higher ballots only.
        """
        return all(self.fits_phase(p) for p in Processor)

    @invariant
    def disks_behind(self) -> bool:
        """No copy on disk is ahead of the processor's own block, and a copy on a disk used in this
        phase equals it.

        Holds because a block only grows (`blocks_fit`), and is written before anything is read.
        """
        return all(
            self.disk[d, p].ballot <= self.block[p].ballot
            and not self.is_above(self.disk[d, p].vote, self.block[p].vote)
            and all(
                self.disk[d, p] == self.block[p] for other in Processor if other in self.done[p, d]
            )
            for d in Disk
            for p in Processor
        )

    @invariant
    def votes_proposed(self) -> bool:
        """Every vote anywhere was proposed.

        Holds because all other steps copy votes.
        """
        return all(
            self.is_proposed(self.block[p].vote)
            and self.is_proposed(self.highest[p])
            and all(self.is_proposed(self.disk[d, p].vote) for d in Disk)
            for p in Processor
        )

    @invariant
    def one_proposal(self) -> bool:
        """A ballot has one proposal, and its owner has that vote or a later one.

        Holds because the owner proposes in phase 1, where its vote is lower (`blocks_fit`).
        """
        return all(
            w.value == u.value for w in self.proposed for u in self.proposed if w.ballot == u.ballot
        ) and all(
            self.covers(self.block[p].vote, w.ballot)
            for w in self.proposed
            for p in Processor
            if (w.ballot, p) in self.owners
        )

    @invariant
    def passed_written(self) -> bool:
        """If a ballot has passed a block on some disk, its owner's block on that disk holds a vote
        of that ballot or a higher one.

        Holds because a processor writes its own block before it reads the others, and its votes
        only get higher. This uses `disks_behind` and `blocks_fit`.
        """
        return all(
            any(
                (x.ballot, p) in self.owners and self.covers(self.disk[x.disk, p].vote, x.ballot)
                for p in Processor
            )
            for x in self.passed
        )

    @invariant
    def passed_seen(self) -> bool:
        """Let a lower ballot have passed a processor's block on a disk. If the processor has read
        the block of that ballot's owner there, it has seen a vote of that ballot or a higher one.

        Holds because the owner writes its vote to a disk before it passes a block there
        (`passed_written`), so a later read sees the vote. The lower ballot cannot pass the block
        after the read, because the processor has by then written its higher ballot to that disk
        (`disks_behind`, `blocks_fit`).
        """
        return all(
            self.covers(self.highest[x.processor], x.ballot)
            for x in self.passed
            if x.ballot < self.block[x.processor].ballot
            for p in self.done[x.processor, x.disk]
            if (x.ballot, p) in self.owners
        )

    @invariant
    def proposals_safe(self) -> bool:
        """Each ballot below a proposal has proposed the same value, or on a quorum of disks there
        is a block with a higher ballot that it has not passed.

        Holds because a processor proposes the value of the highest vote that it has read on a
        quorum of disks. No ballot between that vote and the proposal has passed the processor's
        block on those disks (`passed_seen`, `passed_written`, `disks_behind`). The vote was itself
        proposed (`votes_proposed`), so the induction hypothesis covers the lower ballots.
        """
        return all(
            Vote(b, w.value) in self.proposed
            or any(
                all(self.disk[d, p].ballot > b and Passed(b, d, p) not in self.passed for d in q)
                for q in DiskQuorum
                for p in Processor
            )
            for w in self.proposed
            for b in Ballot
            if b < w.ballot
        )

    @invariant
    def done_passed(self) -> bool:
        """Every block that a processor has read or written in phase 2 is recorded as passed.

        Holds because both are noted in one step.
        """
        return all(
            Passed(self.block[p].ballot, d, other) in self.passed
            for p in Processor
            if self.phase[p] == Phase.TWO
            for d in Disk
            for other in self.done[p, d]
        )

    @invariant
    def committed_passed(self) -> bool:
        """A committed value was proposed in a ballot that has passed all blocks on a quorum of
        disks.

        Holds because a processor commits its own proposal, and only after it has read or written
        all those blocks in phase 2. This uses `done_passed`, `blocks_fit` and `votes_proposed`.
        """
        return all(
            w in self.proposed
            and any(
                all(Passed(w.ballot, d, p) in self.passed for d in q for p in Processor)
                for q in DiskQuorum
            )
            for w in self.committed
        )


PROOFS = [
    Proof(
        name="any size",
        protocol=DiskPaxosProof,
        of=DiskPaxos,
        lemmas={"agreement": ("committed_passed", "proposals_safe", "one_proposal")},
        instances=[
            Model(
                name="2 processors, 2 disks, 2 ballots",
                protocol=DiskPaxosProof,
                sizes={Processor: 2, Disk: 2, Ballot: 3, Value: 2},
                constants={"owners": {(1, 1), (2, 2)}},
                slow=True,
            )
        ],
    ),
]
