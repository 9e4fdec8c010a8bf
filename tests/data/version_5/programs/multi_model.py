"""An override and one more invariant of the Multi-Paxos model, with an instance of its own."""
from ballotproof import Model, action, explicit, invariant, require
from ballotproof.proofs.impl.paxos.multi_servers import Command, Group, Id, MultiPaxosCore


class Even(MultiPaxosCore):
    @action
    def compact(self, n: Id, through: int, name: int) -> None:
        require(through in range(1, 3))
        require(name in self.image_names)
        super().compact(n, through, name)

    @invariant
    def installed_late(self) -> bool:
        return all(slot > 0 for slot, _ in self.installed)


OPTIONS = {"heartbeat_ticks": 1, "election_ticks": 2, "most_entries": 2, "most_waiting": 1}
MODELS = [
    Model(
        name="even",
        protocol=Even,
        sizes={Id: 2, Command: 1},
        quorums={Group: explicit({1, 2})},
        constants={**OPTIONS, "window": 2, "image_names": {0}, "outcomes": ((1,), (2,), (3,), (4,))},
    )
]
