"""A server that takes itself for a learner grants no vote.

Tracker: https://github.com/tikv/raft-rs/issues/57 (fixed by pull/58)

Kind: stall.

Failing run: Of two servers, the leader s1 removes s2, and s2 stores that configuration. s1
appends one that adds s2 again, and restarts before s2 gets it. Now s1 cannot win without s2,
which does not vote, and s2 cannot win with its shorter log, although both are up.
"""

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import Id, RequestVote
from ballotproof.spec.nodes.raft_members import MODELS as KNOWN
from ballotproof.spec.nodes.raft_members import MembersCluster, RaftMembers


class LearnerVoteNode(RaftMembers):
    def on_request_vote(self, sender: Id, m: RequestVote) -> None:
        if self.me in self.voters():
            super().on_request_vote(sender, m)


class LearnerVote(MembersCluster, Cluster[LearnerVoteNode]): ...


MODELS = [replace(model, protocol=LearnerVote, expect=None) for model in KNOWN]
