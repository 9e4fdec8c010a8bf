"""Why Stoppable Paxos is safe: a stop and a later slot cannot both be chosen.

**Theorem** Nothing is chosen after a stop command (`nothing_after_stop`).

**Idea** The protocol is a variant of Multi-Paxos. Its proof inherits the lemmas of that base, and
cites those of phase 1. A proposal is *blocked* if it can no longer be chosen. Take a stop, and a
proposal for a later slot. They have different ballots, since a leader proposes nothing after its
stop. Whichever has the lower ballot is blocked, so they are not both chosen.
"""

from stoppable import StoppableCluster

from ballotproof import Citations, lemma
from ballotproof.proofs.nodes.multi_paxos import MultiPaxosProof
from ballotproof.spec.nodes.multi_paxos import Id, Role

PHASE_1 = [
    "proposals_recorded",
    "proposals_unique",
    "accepted_proposed",
    "promises_kept",
    "promises_complete",
    "promises_counted",
    "reported_proposed",
    "reported_complete",
    "proposals_safe",
    "stop_is_last",
]
"""The lemmas by which a new leader learns of each proposal that may be chosen."""


class Lemmas(MultiPaxosProof, StoppableCluster):
    citations = Citations(proposals_safe=[*PHASE_1, "no_stop_before"])

    def is_running(self, n: Id) -> bool:
        return self.nodes[n].role == Role.LEADER and not self.nodes[n].stopped

    def leaves_free(self, a: Id, n: Id) -> bool:
        """As in the base, but a leader that has found a stop ignores the slots after it."""
        return self.has_joined(a, self.ballot(n)) and all(
            self.nodes[n].stopped or slot <= self.nodes[n].last_slot
            for voter, b, slot in self.voted
            if voter == a and b < self.ballot(n)
        )

    @lemma
    def later_slots_blocked(self) -> bool:
        """Beyond a running leader's last slot, every lower ballot is blocked."""
        return all(
            self.is_blocked(low, i)
            for low, i, _ in self.proposed
            for n in Id
            if self.is_running(n) and low < self.ballot(n) and self.nodes[n].last_slot < i
        )

    @lemma(uses=[*PHASE_1, "ballots_fresh", "no_stop_before"])
    def running_past_stops(self) -> bool:
        """A running leader has proposed no stop, and each stop of a lower ballot is blocked."""
        return all(
            low < self.ballot(n) and self.is_blocked(low, i)
            for low, i, c in self.proposed
            for n in Id
            if c == self.stop and self.is_running(n) and low <= self.ballot(n)
        )

    @lemma
    def stop_is_last(self) -> bool:
        """A ballot proposes nothing after its stop."""
        return all(
            j <= i
            for b, i, c in self.proposed
            for other, j, _ in self.proposed
            if c == self.stop and b == other
        )

    @lemma(uses=PHASE_1)
    def no_stop_before(self) -> bool:
        """Before a proposal, no stop of a lower ballot can be chosen."""
        return all(
            self.is_blocked(low, i)
            for low, i, c in self.proposed
            for high, j, _ in self.proposed
            if c == self.stop and low < high and i < j
        )

    @lemma
    def none_after_stop(self) -> bool:
        """After a proposed stop, nothing of a lower ballot can be chosen."""
        return all(
            self.is_blocked(low, j)
            for low, j, _ in self.proposed
            for high, i, c in self.proposed
            if c == self.stop and low < high and i < j
        )
