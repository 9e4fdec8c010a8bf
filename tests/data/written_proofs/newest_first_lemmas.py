from newest_first_fix import Id, NewestFirst

from ballotproof import lemma
from ballotproof.proofs.nodes.multi_paxos import MultiPaxosProof


class Lemmas(MultiPaxosProof, NewestFirst):
    @lemma
    def slots_positive(self) -> bool:
        """Slots start at 1."""
        return all(i >= 1 for _, i, _ in self.proposed) and all(
            self.nodes[n].last_slot >= 0 and self.nodes[n].applied >= 0 for n in Id
        )
