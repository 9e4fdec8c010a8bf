"""Multi-Paxos whose leader keeps its proposals, and repeats only those that are not chosen."""
from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes import multi_paxos as base


class Keeper(base.MultiPaxos):
    def announce(self, m: base.Chosen) -> None:
        self.learn(m)
        for peer in base.Id:
            if peer != self.me:
                self.send(peer, m)


class Keepers(base.MultiPaxosCluster, Cluster[Keeper]): ...


MODELS = [replace(base.MODELS[1], protocol=Keepers, expect=None)]
