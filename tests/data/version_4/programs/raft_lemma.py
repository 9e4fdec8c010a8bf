"""One more lemma in the proof of the Raft core."""
from dataclasses import replace

from ballotproof import invariant
from ballotproof.proofs.impl import raft


class Timed(raft.RaftCoreProof):
    @invariant
    def time_positive(self) -> bool:
        return self.clock >= 0


BASE = raft.PROOFS[0]
PROOFS = [replace(BASE, protocol=Timed, instances=[replace(BASE.instances[0], protocol=Timed)])]
