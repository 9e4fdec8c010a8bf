"""Why Raft is safe with leadership transfer: the successor wins an ordinary election.

**Theorem** In :mod:`ballotproof.spec.nodes.features.transfer`, the properties of Raft hold for any
number of servers, terms, entries and restarts.

**Idea** The lemmas of :mod:`ballotproof.proofs.nodes.raft` hold as they are.
A transfer only ignores commands and starts an election, which Raft allows at any time.
"""

from __future__ import annotations

from dataclasses import replace

from ....spec.lang import Proof
from ....spec.nodes.features.transfer import MODELS, TransferCluster
from ..raft import LEMMAS, RaftProof


class TransferLemmas(RaftProof, TransferCluster):
    """The lemmas of Raft, for servers that transfer their leadership."""


PROOFS = [
    Proof(
        name="any size",
        protocol=TransferLemmas,
        of=TransferCluster,
        lemmas=LEMMAS,
        instances=[replace(MODELS[0], protocol=TransferLemmas, expect=None)],
        slow=True,
    )
]
