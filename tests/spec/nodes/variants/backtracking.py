"""A follower that lacks entries says where its log ends, and the leader goes back there at once.

D. Ongaro, "Consensus: Bridging Theory and Practice" (2014), section 4.2.1.
"""

from ballotproof import Cluster, Model
from ballotproof.spec.nodes.raft import (
    ELECTION_TIMEOUT_MS,
    AppendEntries,
    AppendReply,
    Command,
    Id,
    Raft,
    RaftCluster,
)


class BacktrackingNode(Raft):
    def on_append_entries(self, sender: Id, m: AppendEntries) -> None:
        if m.prev_log_index > len(self.log):
            self.set_timer("timer", ELECTION_TIMEOUT_MS)
            self.send(sender, AppendReply(self.current_term, False, len(self.log) + 1))
        else:
            super().on_append_entries(sender, m)


class Backtracking(RaftCluster, Cluster[BacktrackingNode]): ...


MODELS = [
    Model(
        name=f"{n} servers",
        protocol=Backtracking,
        sizes={Id: n, Command: 1},
        constants={"max_term": 2, "max_log": 4 - n},
    )
    for n in (2, 3)
]
