"""A leader sends the next entry before the last is acknowledged.

D. Ongaro, "Consensus: Bridging Theory and Practice" (2014), section 10.2.2.
"""

from ballotproof import Cluster, Model
from ballotproof.spec.nodes.raft import Command, Id, Raft, RaftCluster


class PipeliningNode(Raft):
    def send_append_entries(self, peer: Id) -> None:
        super().send_append_entries(peer)
        if self.next_index[peer] <= len(self.log):
            self.next_index[peer] += 1


class Pipelining(RaftCluster, Cluster[PipeliningNode]): ...


MODELS = [
    Model(
        name=f"{n} servers",
        protocol=Pipelining,
        sizes={Id: n, Command: 1},
        constants={"max_term": 2, "max_log": 4 - n},
    )
    for n in (2, 3)
]
