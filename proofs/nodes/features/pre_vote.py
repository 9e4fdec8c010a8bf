"""Why Raft is safe with pre-vote: a poll only decides when an election begins.

**Theorem** In :mod:`ballotproof.spec.nodes.features.pre_vote`, the properties of Raft hold for any
number of servers, terms, entries and restarts.

**Idea** The lemmas of :mod:`ballotproof.proofs.nodes.raft` hold as they are.
A poll changes no vote and no log, and Raft allows an election at any time.
"""

from __future__ import annotations

from dataclasses import replace

from ....spec.lang import Proof
from ....spec.nodes.features.pre_vote import MODELS, PreVoteCluster
from ..raft import LEMMAS, RaftProof


class PreVoteLemmas(RaftProof, PreVoteCluster):
    """The lemmas of Raft, for servers that poll."""


PROOFS = [
    Proof(
        name="any size",
        protocol=PreVoteLemmas,
        of=PreVoteCluster,
        lemmas=LEMMAS,
        instances=[replace(MODELS[0], protocol=PreVoteLemmas, expect=None)],
        slow=True,
    )
]
