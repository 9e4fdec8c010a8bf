"""A log like a Kafka partition whose replicas are all in sync, written as a variant of Raft: an
entry commits when every replica has it, so any replica may lead. Elections stand in for the
controller.

Source: Apache Kafka, KIP-101, its first scenario.

Avoided here: a restarted replica cuts its log back to its high watermark, which lags behind the
leader's. If it leads next, a committed entry is lost.
"""

from ballotproof import Cluster, Durable, Holds, Model
from ballotproof.spec.nodes.raft import Command, Id, Raft, RaftCluster, RequestVote


class Server(Raft):
    watermark: Durable[int] = 0

    def is_commit_quorum(self, servers: frozenset[Id]) -> bool:
        return len(servers) == len(Id)

    def is_up_to_date(self, m: RequestVote) -> bool:
        return True

    def commit(self, index: int) -> None:
        super().commit(index)
        self.watermark = max(self.watermark, self.commit_index)

    def on_start(self) -> None:
        super().on_start()
        self.commit(self.watermark)


class Group(RaftCluster, Cluster[Server]):
    """The properties of Raft, for these servers."""


MODELS = [
    Model(
        name="3 servers",
        protocol=Group,
        sizes={Id: 3, Command: 1},
        constants={"max_term": 2, "max_log": 2},
        expect=Holds(),
    )
]
