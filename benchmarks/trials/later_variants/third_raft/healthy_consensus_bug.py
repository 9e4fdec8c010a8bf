# UNSAFE twin. Faulty handler: advance_commit (requests, AppendReply). It takes the healthy members for a quorum.
"""A leader commits an entry only when, besides a quorum, every responsive member has it.

Source: NuRaft, raft_params::use_full_consensus_among_healthy_members_.
"""

from ballotproof.spec.nodes.features import CheckQuorum
from ballotproof.spec.nodes.raft import Id


class HealthyConsensus(CheckQuorum):
    healthy: frozenset[Id] = frozenset()  # those that answered in the last period

    def begin_period(self) -> None:
        self.healthy = self.heard
        super().begin_period()
        self.advance_commit(len(self.log))  # the member that held it up may have dropped out

    def stop_counting(self) -> None:
        super().stop_counting()
        self.healthy = frozenset()

    def advance_commit(self, index: int) -> None:
        stored = frozenset(s for s in Id if self.has_stored(s, index))
        if self.healthy <= stored and self.may_commit(index):  # BUG: none in the first period
            self.commit(index)
