"""Bug: every proposer tries again when it is refused, and no leader is elected.

**Mistake** Paxos is run without a leader election or a back-off, so several proposers can compete
for ever.

**Tempting** because Paxos is safe with any number of proposers, and a refusal says what to do:
start a higher ballot.

**Source** L. Lamport, "Paxos Made Simple" (2001), section 2.4.

**What goes wrong** Safety holds, but progress fails. Two proposers outbid each other for ever,
although every message arrives.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..paxos.duel import ALL_GO_ON, Duel, Proposer
from ..voting import Acceptor

MODELS = [
    Model(
        name="2 acceptors, 2 proposers",
        protocol=Duel,
        sizes={Acceptor: 2, Proposer: 2},
        fairness=ALL_GO_ON,
        expect=Violated("decides", steps=3, cycle=4),
    ),
]
