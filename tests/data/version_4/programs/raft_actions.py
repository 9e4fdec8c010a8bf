"""Overrides of the Raft model's actions, with an instance of its own and a false invariant."""
from msgspec.structs import asdict

from ballotproof import Model, action, explicit, invariant, require
from ballotproof.proofs.impl.raft import CHOICES, CONFIG
from ballotproof.proofs.impl.raft_core.cluster import RaftCore
from ballotproof.proofs.impl.raft_core.instance import Group, Id, Value


class Brief(RaftCore):
    @action
    def tick(self) -> None:
        require(self.clock < 2)
        super().tick()

    @action
    def propose(self, node: Id, value: Value) -> None:
        require(self.leads(node))
        super().propose(node, value)

    @invariant
    def early(self) -> bool:
        return self.clock < 2


MODELS = [
    Model(
        name="brief",
        protocol=Brief,
        sizes={Id: 2, Value: 1},
        quorums={Group: explicit({1, 2})},
        constants={**asdict(CONFIG), "choices": CHOICES},
    )
]
