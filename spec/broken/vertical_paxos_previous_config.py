"""Bug: a leader of Vertical Paxos asks only the configuration before its own.

**Mistake** It does not look at which ballot is complete.

**Tempting** because each configuration takes over from the one before. But that one may have failed
before it took over anything.

**Source** Constructed for this project, by negating the rule of L. Lamport, D. Malkhi, L. Zhou,
"Vertical Paxos and Primary-Backup Replication" (PODC 2009).

**What goes wrong** A value is chosen in the first ballot, and the second has no votes. The leader
of the third asks only the second's acceptors, and concludes that it may propose any value.
"""

from __future__ import annotations

from ..consensus import Value
from ..lang import Model, Violated
from ..paxos.vertical import NewBallot, Vertical
from ..voting import Acceptor, Ballot


class PreviousConfiguration(Vertical):
    """Vertical Paxos with leaders that look back by one ballot."""

    def is_asked(self, m: NewBallot, c: Ballot) -> bool:
        return c < m.ballot and not any(c < d < m.ballot for d in Ballot)


MODELS = [
    Model(
        name="3 ballots of 1 acceptor",
        protocol=PreviousConfiguration,
        sizes={Acceptor: 3, Ballot: 3, Value: 2},
        constants={"members": {(0, 1), (1, 2), (2, 3)}},
        properties=["agreement"],
        slow=True,
        expect=Violated("agreement", steps=7),
    ),
]
