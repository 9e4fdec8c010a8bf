"""The owner of the lowest ballot skips phase 1, since nothing can have been accepted below it.

J. Gray and L. Lamport, "Consensus on Transaction Commit" (2006), section 4.1.
"""

from dataclasses import replace

from ballotproof import Cluster, Model, invariant
from ballotproof.proofs.nodes import paxos as base
from ballotproof.spec.nodes.paxos import Ballot, Id, Paxos, PaxosCluster, Propose, Quorum, Value


class FirstBallotNode(Paxos):
    def on_request(self, request: Propose) -> None:
        if self.round == 0 and self.me == Id.first():
            self.round = 1
            self.propose(request.value)
        else:
            super().on_request(request)


class FirstBallot(PaxosCluster, Cluster[FirstBallotNode]): ...


MODELS = [
    Model(
        name="3 nodes", protocol=FirstBallot, sizes={Id: 3, Value: 2}, constants={"max_ballots": 2}
    )
]


class FirstBallotProof(base.PaxosProof, FirstBallot):
    @invariant
    def rounds_positive(self) -> bool:
        """No proposal is below the first ballot."""
        return all(p.ballot.round >= 1 for p in self.proposals()) and all(
            self.nodes[n].round >= (0 if self.nodes[n].wanted is None else 1) for n in Id
        )

    @invariant
    def proposals_prepared(self) -> bool:
        """A quorum has joined each other ballot (`promises_counted`, `promises_kept`)."""
        return all(
            p.ballot == Ballot(1, Id.first())
            or any(all(self.has_joined(a, p.ballot) for a in q) for q in Quorum)
            for p in self.proposals()
        )


SMALL = replace(MODELS[0], protocol=FirstBallotProof)
SAFE = (
    "promises_counted", "promises_kept", "highest_complete", "promises_complete",
    "highest_proposed", "proposals_unique", "ballots_fresh", "acceptances_proposed",
    "proposals_prepared", "rounds_positive",
)  # fmt: skip
HINTS = {**base.PROOFS[0].lemmas, "receive/proposals_safe": SAFE}
PROOFS = [
    replace(
        base.PROOFS[0], protocol=FirstBallotProof, of=FirstBallot, lemmas=HINTS, instances=[SMALL]
    )
]
