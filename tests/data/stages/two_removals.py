"""A server that has applied neither of two removals is elected by a majority of the first group."""

from dataclasses import replace

from ballotproof import Cluster, Durable, Holds, record
from ballotproof.spec.nodes.raft import MODELS as KNOWN
from ballotproof.spec.nodes.raft import Entry, Id, Message, Raft, RaftCluster, Role, Submit


@record
class Remove:
    server: Id


@record
class Removal(Entry):
    server: Id


class Server(Raft):
    gone: Durable[frozenset[Id]] = frozenset()  # a removal takes effect when it is applied

    def is_commit_quorum(self, servers: frozenset[Id]) -> bool:
        return 2 * len(servers - self.gone) > len(Id) - len(self.gone)

    def is_election_quorum(self, servers: frozenset[Id]) -> bool:
        return self.is_commit_quorum(servers)

    def commit(self, index: int) -> None:
        super().commit(index)
        self.gone |= frozenset(e.server for e in self.log[:index] if isinstance(e, Removal))
        if self.me in self.gone:
            self.role = Role.FOLLOWER

    def on_timeout(self, timer: str) -> None:
        if self.me not in self.gone:
            super().on_timeout(timer)

    def on_request(self, request: Submit | Remove) -> None:
        if isinstance(request, Submit):
            super().on_request(request)
        elif self.may_remove(request.server):
            self.log += (Removal(self.current_term, None, request.server),)
            self.replicate()

    def may_remove(self, server: Id) -> bool:
        return (
            self.role == Role.LEADER
            and server not in self.gone | {self.me}  # it has to resign first
            and len(Id) - len(self.gone) > 1
            and not any(isinstance(e, Removal) for e in self.log[self.commit_index :])
        )


class Members(RaftCluster, Cluster[Server]):
    """The properties of Raft, for these nodes."""


MODELS = [
    replace(model, protocol=Members, expect=Holds())
    for model in KNOWN
    if model.protocol is RaftCluster and not model.slow
]
