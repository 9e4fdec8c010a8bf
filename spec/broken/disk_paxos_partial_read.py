"""Bug: a phase of Disk Paxos ends when a quorum is written, and each other block is read once.

**Mistake** The other blocks are read on some disk, and not on every disk of the quorum.

**Tempting** because the copies of a block look like one block that is stored safely.

**Source** Constructed for this project, by weakening the condition for the end of a phase in E.
Gafni, L. Lamport, "Disk Paxos" (Distributed Computing 16(1), 2003).

**What goes wrong** The two quorums share a disk, but the processors read from other disks. Neither
sees the other's block, and each commits its own value.
"""

from __future__ import annotations

from ..consensus import Value
from ..lang import Model, Violated
from ..paxos.disk import Disk, DiskPaxos, DiskQuorum, Processor
from ..voting import Ballot


class PartialRead(DiskPaxos):
    """Disk Paxos with fewer reads."""

    def completed(self, p: Processor, q: DiskQuorum) -> bool:
        return all(p in self.done[p, d] for d in q) and all(
            any(other in self.done[p, d] for d in q) for other in Processor
        )


MODELS = [
    Model(
        name="2 processors, 3 disks, 2 ballots",
        protocol=PartialRead,
        sizes={Processor: 2, Disk: 3, Ballot: 3, Value: 2},
        constants={"owners": {(1, 1), (2, 2)}},
        properties=["agreement"],
        slow=True,
        expect=Violated("agreement", steps=18),
    ),
]
