"""One more invariant in the model and in the proof of the single-decree core."""
from dataclasses import replace

from ballotproof import invariant
from ballotproof.proofs.impl.paxos import single_decree as base
from ballotproof.proofs.impl.paxos.single_decree import Id


class Idle(base.BoundedPaxosCore):
    @invariant
    def no_ballot(self) -> bool:
        return all(self.nodes[n].disk.round == 0 for n in Id)


class Counted(base.PaxosCoreProof):
    @invariant
    def still_valid(self) -> bool:
        return self.validity()


BASE = base.PROOFS[0]
MODELS = [replace(base.MODELS[0], protocol=Idle)]
PROOFS = [replace(BASE, protocol=Counted, instances=[replace(BASE.instances[0], protocol=Counted)])]
