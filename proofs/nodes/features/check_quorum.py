"""Why Raft is safe with check-quorum: a leader may step down at any time.

**Theorem** In :mod:`ballotproof.spec.nodes.features.check_quorum`, the properties of Raft hold for
any number of servers, terms, entries and restarts.

**Idea** The lemmas of :mod:`ballotproof.proofs.nodes.raft` hold as they are.
A leader that steps down keeps its term, its vote and its log, as it does in a restart.
"""

from __future__ import annotations

from dataclasses import replace

from ....spec.lang import Proof
from ....spec.nodes.features.check_quorum import MODELS, CheckQuorumCluster
from ..raft import LEMMAS, RaftProof


class CheckQuorumLemmas(RaftProof, CheckQuorumCluster):
    """The lemmas of Raft, for leaders that check their quorum."""


PROOFS = [
    Proof(
        name="any size",
        protocol=CheckQuorumLemmas,
        of=CheckQuorumCluster,
        lemmas=LEMMAS,
        instances=[replace(MODELS[0], protocol=CheckQuorumLemmas, expect=None)],
        slow=True,
    )
]
