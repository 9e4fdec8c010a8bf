"""Insert-if-absent by Paxos, with any node as coordinator. A coordinator tries again after a
timeout.

Source: Apache Cassandra, CASSANDRA-6013. Simplified to one decree; the correct twin compares
values, which is not Cassandra's own repair.

The bug: a coordinator that completes an unfinished proposal tells its client that the insert
was refused, although that proposal may be its own earlier attempt.
"""

from ballotproof import Cluster, Model, invariant, record
from ballotproof.spec.nodes.paxos import Accepted, Id, Paxos, PaxosCluster, Propose, Value


@record
class Refused:
    value: Value


class Coordinator(Paxos):
    mine: Value | None = None  # the value of the client that waits
    adopted: bool = False  # its proposal repeats one that an acceptor reported

    def on_request(self, request: Propose) -> None:
        self.mine = request.value
        self.set_timer("retry")
        super().on_request(request)

    def on_timeout(self, timer: str) -> None:
        if self.mine is not None:
            self.on_request(Propose(self.mine))

    def propose(self, value: Value) -> None:
        self.adopted = self.highest is not None
        super().propose(value)

    def on_accepted(self, sender: Id, m: Accepted) -> None:
        value = self.proposed
        super().on_accepted(sender, m)
        if value is not None and self.proposed is None and self.mine is not None:
            if self.adopted:  # the bug
                self.output(Refused(self.mine))
            self.mine = None
            self.cancel_timer("retry")


class Group(PaxosCluster, Cluster[Coordinator]):
    @invariant
    def refused_is_absent(self) -> bool:
        """A value whose insert was refused is not the chosen one."""
        return all(
            r.value != v
            for _, r in self.outputs
            for _, v in self.outputs
            if isinstance(r, Refused) and isinstance(v, Value)
        )


MODELS = [
    Model(name="3 nodes", protocol=Group, sizes={Id: 3, Value: 2}, constants={"max_ballots": 2})
]
