"""A plain script that checks a subclass of the Raft model through the Python API."""
from dataclasses import replace

from ballotproof import check, invariant
from ballotproof.proofs.impl import raft


class Still(raft.RaftCore):
    @invariant
    def no_time_passes(self) -> bool:
        return self.clock == 0


result = check(replace(raft.PROOFS[0].instances[0], protocol=Still), max_states=300)
print(result.counterexample.claim.name, result.counterexample.steps)
