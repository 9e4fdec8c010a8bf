"""Bug: each acknowledged value of CASPaxos is believed to come from the acknowledged one before it.

**Mistake** The protocol is right, and the claim is wrong: that a change which fails has no effect.

**Tempting** because the client of a failed change got no answer, and no quorum has voted for it.

**Source** The comments of tschottdorf/caspaxos-tla (2017), where the claim is MutationsLineUp.

**What goes wrong** A change gets one vote. The next proposer finds that vote, builds on it, and is
acknowledged. A client that tries a failed change again may have it applied twice.
"""

from __future__ import annotations

from ..consensus import Value
from ..lang import Model, Violated, invariant
from ..paxos.cas import CasPaxos
from ..voting import Acceptor, Ballot


class FalseChain(CasPaxos):
    """CASPaxos, of which too much is claimed."""

    @invariant
    def no_change_lost(self) -> bool:
        """An acknowledged change descends from the acknowledged ones below, and from no others."""
        return all(
            self.descends[c, b] == self.acknowledged(b)
            for c in Ballot
            if self.acknowledged(c)
            for b in Ballot
            if b < c
        )


MODELS = [
    Model(
        name="3 acceptors, 2 ballots",
        protocol=FalseChain,
        sizes={Acceptor: 3, Ballot: 2, Value: 1},
        properties=["no_change_lost"],
        slow=True,
        expect=Violated("no_change_lost", steps=11),
    ),
]
