"""A bug in each node base, with handlers that use the base's fields and messages."""
from ballotproof import Cluster, Model
from ballotproof.spec.nodes import abd, lease, paxos, raft


class Forgetful(paxos.Paxos):
    def on_prepare(self, sender: paxos.Id, m: paxos.Prepare) -> None:
        if self.promised is None or m.ballot > self.promised:
            self.promised = m.ballot
            self.send(sender, paxos.Promise(m.ballot, None))


class Generous(raft.Raft):
    def on_request_vote(self, sender: raft.Id, m: raft.RequestVote) -> None:
        self.voted_for = sender
        self.send(sender, raft.Vote(self.current_term))


class Careless(abd.Abd):
    def on_update(self, sender: abd.Id, m: abd.Update) -> None:
        self.send(sender, abd.Ack(m.operation))


class Eager(lease.Lease):
    def on_ask(self, sender: lease.Id, m: lease.Ask) -> None:
        self.send(sender, lease.Grant(m.round))


class P(paxos.PaxosCluster, Cluster[Forgetful]):
    pass


class R(raft.RaftCluster, Cluster[Generous]):
    pass


class A(abd.AbdCluster, Cluster[Careless]):
    pass


class L(lease.LeaseCluster, Cluster[Eager]):
    pass


TIME = {"ticks_ms": frozenset({1200}), "max_time_ms": 1200}
MODELS = [
    Model(name="p", protocol=P, sizes={paxos.Id: 2, paxos.Value: 2}, constants={"max_ballots": 2}),
    Model(name="r", protocol=R, sizes={raft.Id: 2, raft.Command: 1}, constants={"max_term": 1, "max_log": 1}),
    Model(name="a", protocol=A, sizes={abd.Id: 1, abd.Value: 1}, constants={"max_calls": 2}),
    Model(name="l", protocol=L, sizes={lease.Id: 2}, constants={"max_rounds": 2, **TIME}),
]
