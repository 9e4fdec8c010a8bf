"""Flexible Paxos: phase 2 needs only a set that meets every quorum of phase 1.

H. Howard, D. Malkhi and A. Spiegelman, "Flexible Paxos: Quorum Intersection Revisited" (2016).
"""

from dataclasses import replace

from ballotproof import Cluster, Model, invariant
from ballotproof.proofs.nodes import paxos as base
from ballotproof.spec.nodes.paxos import Id, Paxos, PaxosCluster, Quorum, Value


class FlexibleNode(Paxos):
    def is_phase_2_quorum(self, nodes: frozenset[Id]) -> bool:
        return all(any(n in nodes for n in q) for q in Quorum)


class Flexible(PaxosCluster, Cluster[FlexibleNode]): ...


MODELS = [
    Model(
        name=f"{n} nodes", protocol=Flexible, sizes={Id: n, Value: 2}, constants={"max_ballots": 2}
    )
    for n in (2, 3)
]


class FlexibleProof(base.PaxosProof, Flexible):
    @invariant
    def learned_chosen(self) -> bool:
        """Every quorum has an acceptor of each learned value (`acceptances_counted`)."""
        return all(
            any(
                p.value == v
                and all(any((a, p.ballot) in self.acceptances() for a in q) for q in Quorum)
                for p in self.proposals()
            )
            for _, v in self.outputs
        )


SMALL = replace(MODELS[0], protocol=FlexibleProof)
PROOFS = [replace(base.PROOFS[0], protocol=FlexibleProof, of=Flexible, instances=[SMALL])]
