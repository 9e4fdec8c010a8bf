"""A candidate counts votes, not voters.

Needs 4 nodes. Breaks election_safety.

Source: akka-raft, in Scott et al., "Minimizing Faulty Executions of Distributed Systems"
(2016).
"""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import MODELS as KNOWN
from ballotproof.spec.nodes.raft import Id, Raft, RaftCluster, Role


class RaftDuplicateVotesNode(Raft):
    """Raft, but for one rule."""

    tally: int = 0

    def enter_term(self, term: int) -> None:
        super().enter_term(term)
        self.tally = 0

    def on_vote(self, sender: Id) -> None:
        if self.role == Role.CANDIDATE:
            self.tally += 1
            if 2 * self.tally > len(Id):
                self.become_leader()


class RaftDuplicateVotes(RaftCluster, Cluster[RaftDuplicateVotesNode]):
    """The properties of RaftCluster, for these nodes."""


MODELS = [
    replace(model, protocol=RaftDuplicateVotes, expect=None)
    for model in KNOWN
    if model.protocol is RaftCluster and not model.slow
]
