"""A configuration that a snapshot purges stays in force if its index is the higher one.

Tracker: https://github.com/databendlabs/openraft/issues/1808 (fixed by pull/1809)

Kind: safety bug.

Failing run: s1 commits entry 1 and appends {s1, s2} only to its own log; s2 wins term 2,
commits a command at index 2 with s3, and sends s1 a snapshot of it, after which s1 keeps {s1,
s2}. s1 wins term 3 and commits index 3, both with s2, and then commits {s1} at index 4 alone.
s2 wins term 4 with s3 and commits another entry at index 4, which violates
state_machine_safety.
"""

from dataclasses import replace

from ballotproof import Cluster, record
from ballotproof.spec.nodes.raft import Entry, Id
from ballotproof.spec.nodes.raft_members import Configuration
from ballotproof.spec.nodes.raft_members_snapshots import MODELS as KNOWN
from ballotproof.spec.nodes.raft_members_snapshots import (
    MembersSnapshotsCluster,
    RaftMembersSnapshots,
)
from ballotproof.spec.nodes.raft_snapshots import InstallSnapshot


@record
class Summary(Configuration):
    origin: int  # the index at which these voters were appended, or 0


class PurgedConfigNode(RaftMembersSnapshots):
    cached_index: int = 0  # of the configuration that was in force when a snapshot arrived
    cached_voters: frozenset[Id] = frozenset()

    def config_index(self, index: int) -> int:
        change = self.last_change(index)
        entry = self.log[change - 1] if change > 0 else None
        return entry.origin if isinstance(entry, Summary) else change

    def placeholder_at(self, index: int) -> Entry:
        return Summary(self.term_at(index), None, self.voters_at(index), self.config_index(index))

    def voters(self) -> frozenset[Id]:
        is_newer = self.cached_index > self.config_index(len(self.log))
        return self.cached_voters if is_newer else super().voters()

    def on_install_snapshot(self, sender: Id, m: InstallSnapshot) -> None:
        index = max(self.cached_index, self.config_index(len(self.log)))
        if self.is_news(m.snapshot) and index <= m.snapshot.index:
            self.cached_voters = self.voters()
            self.cached_index = index
        super().on_install_snapshot(sender, m)


class PurgedConfig(MembersSnapshotsCluster, Cluster[PurgedConfigNode]): ...


MODELS = [replace(model, protocol=PurgedConfig, expect=None) for model in KNOWN]
