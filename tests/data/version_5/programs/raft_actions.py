"""Overrides of the Raft model's actions, with an instance of its own and a false invariant."""
from msgspec.structs import astuple

from ballotproof import Model, action, explicit, invariant, require
from ballotproof.proofs.impl.raft import CHOICES, CONFIG, OUTCOMES
from ballotproof.proofs.impl.raft_core.cluster import RaftCore
from ballotproof.proofs.impl.raft_core.instance import Group, Id
from ballotproof.proofs.impl.service.sorts import Call


class Brief(RaftCore):
    @action
    def tick(self, node: Id) -> None:
        require(self.clocks[node] < 2)
        super().tick(node)

    @action
    def propose(self, node: Id, call: Call) -> None:
        require(self.leads(node))
        super().propose(node, call)

    @invariant
    def early(self) -> bool:
        return all(self.clocks[n] < 2 for n in Id)


MODELS = [
    Model(
        name="brief",
        protocol=Brief,
        sizes={Id: 2, Call: 1},
        quorums={Group: explicit({1, 2})},
        constants={"configs": {astuple(CONFIG)}, "longest_lease": 50, "outcomes": OUTCOMES, "choices": CHOICES},
    )
]
