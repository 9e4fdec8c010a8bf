"""All aboard: in round 1 one promise is enough, since phase 2 needs every acceptor.

Later rounds use majorities in both phases, so a proposer that tries again tolerates failures.

Source: H. Howard, "Distributed consensus revised" (thesis, 2019), All aboard Paxos.
"""

from ballotproof.spec.nodes.paxos import Id, Paxos

UNANIMOUS_ROUNDS = 1


class AllAboard(Paxos):
    def is_phase_1_quorum(self, nodes: frozenset[Id]) -> bool:
        if self.round <= UNANIMOUS_ROUNDS:  # all lower ballots are unanimous too
            return len(nodes) > 0
        return super().is_phase_1_quorum(nodes)

    def is_phase_2_quorum(self, nodes: frozenset[Id]) -> bool:
        if self.round <= UNANIMOUS_ROUNDS:
            return all(n in nodes for n in Id)
        return super().is_phase_2_quorum(nodes)
