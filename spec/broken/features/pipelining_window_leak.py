"""Bug: entries that a leader has given up on go on taking room in its window.

**Mistake** When a leader begins again after a refusal, it forgets what was in flight, but does not
clear the count of how much that was. In etcd-raft it counted bytes. Here it counts entries.

**Tempting** because the count was added later, and every acknowledgement lowers it correctly.

**Source** etcd-io/raft, commit e419ba5 (2023),
https://github.com/etcd-io/raft/commit/e419ba5e485f743387571dd3bc92f3f89556dc97

**What goes wrong** Each lost batch makes the window smaller. Once no room is left, the follower
gets only heartbeats, which keep the leader in office while nothing more is replicated.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import Pipelining
from ballotproof.spec.nodes.raft import Id


class WindowLeakNode(Pipelining):
    """A leader whose window shrinks by all that is in flight at a refusal."""

    leaked: dict[Id, int] = {}

    def rewind(self, peer: Id) -> None:
        in_flight = max(0, self.sent_index.get(peer, 0) - self.match_index[peer])
        self.leaked[peer] = self.leaked.get(peer, 0) + in_flight
        super().rewind(peer)

    def window_end(self, peer: Id) -> int:
        room = max(0, self.window_size() - self.leaked.get(peer, 0))
        return min(len(self.log), self.match_index[peer] + room)

    def enter_term(self, term: int) -> None:
        super().enter_term(term)
        self.leaked = {}
