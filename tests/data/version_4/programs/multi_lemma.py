"""One more lemma in the proof of the Multi-Paxos core."""
from dataclasses import replace

from ballotproof import invariant
from ballotproof.proofs.impl.paxos import multi


class Named(multi.MultiPaxosCoreProof):
    @invariant
    def images_named(self) -> bool:
        """**Why** `snapshots_kept`."""
        return all(state.through >= slot for slot, state in self.installed)


BASE = multi.PROOFS[0]
PROOFS = [replace(BASE, protocol=Named, instances=[replace(BASE.instances[0], protocol=Named)])]
