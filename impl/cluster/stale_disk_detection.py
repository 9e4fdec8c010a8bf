"""Recognise a server that was started from an older copy of its data directory.

Raft assumes that a server never forgets what it has acknowledged. The server itself cannot know
that its disk was rolled back, but its peers can: on one disk, the term never falls and a committed
entry is never removed. Each server remembers how far it has seen the others get, and compares that
with what a peer reports when it connects. A peer that was out of contact since the copy was made
cannot tell. Nor do lengths help once the log has grown again; see :mod:`.divergence`.

etcd makes a weaker check: a follower stops if the leader's heartbeat commits beyond its log.
"""

from __future__ import annotations

from collections.abc import Mapping

from ..core import NodeId
from ..raft.server import Role, Server
from .durable_state import LogPosition

__all__ = ["PeerDiskTracker"]

NOTHING = LogPosition()


class PeerDiskTracker:
    """What one server knows about the disks of the others.

    ``seen`` holds, for each peer and group, a term that it has stored, and the index of a committed
    entry that it has stored.
    """

    def __init__(self) -> None:
        self.seen: dict[NodeId, dict[int, LogPosition]] = {}

    def record_stored_positions(self, peer: NodeId, stored: Mapping[int, LogPosition]) -> None:
        """Record what a peer has stored. Reports may arrive in any order."""
        seen = self.seen.setdefault(peer, {})
        for group, new in stored.items():
            old = seen.get(group, NOTHING)
            seen[group] = LogPosition(max(old.term, new.term), max(old.index, new.index))

    def record_follower_progress(self, group: int, core: Server) -> None:
        """Record the committed entries that a leader's followers have acknowledged."""
        for peer, progress in core.progress if core.role is Role.LEADER else ():
            if peer != core.me and progress.match:
                self.record_stored_positions(
                    peer, {group: LogPosition(core.term, min(progress.match, core.commit))}
                )

    def describe_lost_data(
        self, peer: NodeId, ends: Mapping[int, LogPosition], cores: Mapping[int, Server]
    ) -> str | None:
        """Describe what a peer has lost, if anything. ``ends`` holds its present term and last log
        index for each group, and ``cores`` this server's Raft states."""
        for group, core in cores.items():
            self.record_follower_progress(group, core)
        for group, seen in sorted(self.seen.get(peer, {}).items()):
            end, index, here = ends.get(group, NOTHING), seen.index, cores.get(group)
            if here is not None and here.role is Role.LEADER and here.term == end.term:
                index = max(index, here.progress_of(peer).match)  # no other leader truncated it
            if end.index < index:
                return f"its log of group {group} once had {index} entries, and now has {end.index}"
            if end.term < seen.term:
                return f"it is in term {end.term} of group {group}, but was in term {seen.term}"
        return None
