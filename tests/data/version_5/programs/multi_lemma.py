"""One more lemma in the proof of the Multi-Paxos core."""
from dataclasses import replace

from ballotproof import invariant
from ballotproof.proofs.impl.paxos import multi


class Named(multi.MultiPaxosCoreProof):
    @invariant
    def images_named(self) -> bool:
        return all(name in self.image_names for _, name in self.taken)


BASE = multi.PROOFS[0]
PROOFS = [replace(BASE, protocol=Named, instances=[replace(BASE.instances[0], protocol=Named)])]
