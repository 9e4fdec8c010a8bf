# UNSAFE twin. Faulty handler: send_append_entries. It labels the applied state with the committed index.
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
            index = self.committed_index()  # BUG
            snapshot = Snapshot(index, self.placeholder_at(index), self.value)
            self.send(peer, InstallSnapshot(self.current_term, snapshot))
        else:
            super().send_append_entries(peer)
