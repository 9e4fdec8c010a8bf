"""A leader sends the next entry before the last is acknowledged.

D. Ongaro, "Consensus: Bridging Theory and Practice" (2014), section 10.2.2.
"""

from ballotproof import Cluster, Model
from ballotproof.spec.nodes.raft import Command, Id, Raft, RaftCluster


class PipeliningNode(Raft):
    def replicate(self) -> None:
        super().replicate()
        self.next_index = {s: min(self.next_index[s] + 1, len(self.log) + 1) for s in Id}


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
