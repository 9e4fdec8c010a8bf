"""Fixed: a server outside its latest configuration never stands, even if that one is uncommitted.

Tracker: https://github.com/databendlabs/openraft/issues/2091 (fixed by pull/2098)

Kind: stall.

Failing run before the fix: Of two servers, the leader s1 commits an entry, appends its own
removal, and restarts before s2 gets that. s1 no longer stands for election. s2 still needs the
vote of s1, which refuses it for ever because its own log is longer.

Note: openraft uses joint consensus; here the change is a single step.

The fix: A server may stand if it votes in either the latest configuration or the last one that
it knows to be committed. Quorums still come from the latest alone.
"""

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import Role
from ballotproof.spec.nodes.raft_members import MODELS as KNOWN
from ballotproof.spec.nodes.raft_members import MembersCluster, RaftMembers


class RemovedLeaderNode(RaftMembers):
    def has_left(self) -> bool:
        if self.role == Role.LEADER:
            return super().has_left()
        return self.me not in self.voters() | self.voters_at(self.commit_index)


class RemovedLeader(MembersCluster, Cluster[RemovedLeaderNode]): ...


MODELS = [replace(model, protocol=RemovedLeader, expect=None) for model in KNOWN]
