"""Fixed: a server that takes itself for a learner grants no vote.

Tracker: https://github.com/tikv/raft-rs/issues/57 (fixed by pull/58)

Kind: stall.

Failing run before the fix: Of two servers, the leader s1 removes s2, and s2 stores that
configuration. s1 appends one that adds s2 again, and restarts before s2 gets it. Now s1 cannot
win without s2, which does not vote, and s2 cannot win with its shorter log, although both are
up.

The fix: Learners answer requests for votes, and it is the candidate that checks whether an
answer comes from a voter.
"""

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import Id
from ballotproof.spec.nodes.raft_members import MODELS as KNOWN
from ballotproof.spec.nodes.raft_members import MembersCluster, RaftMembers


class LearnerVoteNode(RaftMembers):
    def on_vote(self, sender: Id) -> None:
        if sender in self.voters():
            super().on_vote(sender)


class LearnerVote(MembersCluster, Cluster[LearnerVoteNode]): ...


MODELS = [replace(model, protocol=LearnerVote, expect=None) for model in KNOWN]
