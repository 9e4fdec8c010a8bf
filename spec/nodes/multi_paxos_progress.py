"""Progress of Multi-Paxos as node code: once faults end, any majority applies new commands.

**Problem** A change that keeps Multi-Paxos safe can still stall it. A gap that nobody fills, or a
chosen command that a node never hears of, holds up every later slot.

**Claim** Whatever crashes, lost messages and rivals have left behind, any majority can go on by
itself.

**Source** L. Lamport, "Paxos Made Simple" (2001), sections 2.4 and 3.

**Modelled** The faulty pasts are bounded as in :mod:`ballotproof.spec.nodes.progress`.

**Left out** Delays. ``check`` also samples recoveries on a clock, with the goal in ``RECOVERY``.
"""

from __future__ import annotations

from ..lang import Const, Holds, Model, always_eventually, constraint, random_timing
from ..lang.recovery_goal import RecoveryGoal
from .multi_paxos import ELECTION_TIMEOUT_MS, Command, Id, MultiPaxos, MultiPaxosCluster, Role

__all__ = ["MODELS"]


class MultiPaxosProgress(MultiPaxosCluster):
    """Nodes that run Multi-Paxos, and that they apply commands."""

    past_round = Const[int]()  # the highest round before faults end
    past_slot = Const[int]()  # the highest slot until then
    absent = Const[frozenset[Id]]()  # the nodes that do not start until then

    loses_outputs = False  # an output stands for what its node has applied

    def is_below(self, round_: int, slot: int) -> bool:
        return all(self.nodes[n].round <= round_ and self.nodes[n].last_slot <= slot for n in Id)

    @constraint
    def before_faults_end(self) -> bool:
        return (
            self.is_below(self.past_round, self.past_slot)
            and sum(self.nodes[n].round for n in Id) <= self.past_round
            and not any(self._has_started(n) for n in self.absent)
        )

    @constraint
    def room_to_recover(self) -> bool:
        return self.is_below(self.past_round + 3, self.past_slot + 2)

    @always_eventually
    def applies_new_command(self) -> bool:
        """A majority of the nodes applies a command that came after the faults."""
        applied = frozenset(
            n
            for n, x in self.outputs
            if isinstance(x, self.AppliedOutput) and x.slot == self.past_slot + 1
        )
        return 2 * len(applied) > len(Id)


def _may_lead(node: MultiPaxos, nodes: frozenset[Id]) -> bool:
    return node.is_phase_1_quorum(nodes) and node.is_phase_2_quorum(nodes)


def _lags_behind_leader(node: MultiPaxos, other: MultiPaxos) -> bool:
    return other.role == Role.LEADER and node.applied < other.applied


def _round_of(node: MultiPaxos) -> int:
    return node.round


RECOVERY = {
    MultiPaxosCluster: RecoveryGoal(
        "apply", ELECTION_TIMEOUT_MS, _may_lead, _lags_behind_leader, term_of=_round_of
    )
}

MODELS = [
    Model(
        name="a majority applies",
        protocol=MultiPaxosProgress,
        sizes={Id: 3, Command: 1},
        constants={
            "max_ballots": 99,
            "max_slot": 9,
            "past_round": 1,
            "past_slot": 1,
            "absent": {1},
        },
        properties=["applies_new_command"],
        fairness=[random_timing(within=MultiPaxosProgress.room_to_recover)],
        slow=True,
        expect=Holds(),
    ),
]
