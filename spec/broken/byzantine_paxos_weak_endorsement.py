"""Bug: an acceptor votes for a value that f + 1 acceptors have endorsed.

**Mistake** A vote does not wait for the endorsements of a quorum.

**Tempting** because one of the f + 1 is correct, and has checked that the value is safe.

**Source** Constructed for this project, by weakening phase 2b of L. Lamport, "Byzantizing Paxos by
Refinement" (2011).

**What goes wrong** Several values can be safe in one ballot. A faulty leader suggests two, each is
endorsed by one correct acceptor, and both are chosen.
"""

from __future__ import annotations

from ..byzantine.byzantine_paxos import ByzantinePaxos, Endorsement
from ..consensus import Value
from ..lang import Model, Violated
from ..voting import Acceptor, Ballot


class WeakEndorsement(ByzantinePaxos):
    """Votes for any value that is known to be safe."""

    def is_endorsed(self, b: Ballot, v: Value) -> bool:
        correct = frozenset(a for a in Acceptor if Endorsement(a, b, v) in self.sent)
        return len(correct | self.faulty) >= self.f + 1


MODELS = [
    Model(
        name="4 acceptors, 1 ballot",
        protocol=WeakEndorsement,
        sizes={Acceptor: 4, Ballot: 1, Value: 2},
        constants={"f": 1, "faulty": {4}},
        properties=["agreement"],
        slow=True,
        expect=Violated("agreement", steps=6),
    ),
]
