"""Why Raft is safe with asynchronous apply: a state machine only lags behind what is committed.

**Theorem** In :mod:`ballotproof.spec.nodes.features.async_apply`, the properties of Raft hold for
any number of servers, terms, entries and restarts.

**Idea** The lemmas of :mod:`ballotproof.proofs.nodes.raft` hold for the index that a server knows
to be committed. The background task has only entries up to there (`applying_committed`).
"""

# Type checkers take each node for a `Raft`, since that is the first base's.
# mypy: disable-error-code="attr-defined, no-any-return"
# pyright: reportAttributeAccessIssue=false

from __future__ import annotations

from dataclasses import replace

from ....spec.lang import Proof, lemma
from ....spec.nodes.features.async_apply import MODELS, AsyncApplyCluster
from ....spec.nodes.raft import Id
from ..raft import LEMMAS, RaftProof


class AsyncApplyLemmas(RaftProof, AsyncApplyCluster):
    """The lemmas of Raft, in which an entry counts as committed before it is applied."""

    def known_commit(self, s: Id) -> int:
        return self.nodes[s].committed_index()

    @lemma
    def applying_committed(self) -> bool:
        """The task has only committed entries."""
        return all(
            self.nodes[s].commit_index >= 0
            and 0 <= self.nodes[s].applying <= self.nodes[s].committed
            for s in Id
        )


PROOFS = [
    Proof(
        name="any size",
        protocol=AsyncApplyLemmas,
        of=AsyncApplyCluster,
        lemmas=LEMMAS,
        instances=[replace(MODELS[0], protocol=AsyncApplyLemmas, expect=None)],
        slow=True,
    )
]
