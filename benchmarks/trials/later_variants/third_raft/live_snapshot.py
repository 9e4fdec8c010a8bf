"""A leader makes the snapshot for a follower from its live state machine, and does not send the
stored one. So the follower needs fewer entries afterwards.

Source: etcd, EtcdServer.createMergedSnapshotMessage (the applied index and the current backend);
CockroachDB and TiKV also generate snapshots on demand.
"""

from ballotproof.spec.nodes.features import AsyncApply
from ballotproof.spec.nodes.raft import Id
from ballotproof.spec.nodes.raft_snapshots import InstallSnapshot, RaftSnapshots, Snapshot


class LiveSnapshot(AsyncApply, RaftSnapshots):
    def send_append_entries(self, peer: Id) -> None:
        if self.needs_snapshot(peer):
            index = self.commit_index
            snapshot = Snapshot(index, self.placeholder_at(index), self.value)
            self.send(peer, InstallSnapshot(self.current_term, snapshot))
        else:
            super().send_append_entries(peer)
