"""Raft on disks that may damage the last entry. Its term and index, stored apart, survive. Repair
is left out, so only safety is claimed.

Source: Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage" (FAST 2018), the
recovery that it calls Truncate.

Avoided here: a server drops the damaged entry and votes as if it had never stored it.
"""

from ballotproof import Cluster, Durable, Holds, Model, record
from ballotproof.spec.nodes.raft import (
    ELECTION_TIMEOUT_MS,
    Command,
    Id,
    Raft,
    RaftCluster,
    RequestVote,
    Submit,
)

PROGRESS = False  # if all copies of an entry are damaged, the cluster has to stop


@record
class Damage:
    """A fault: the checksum of the last entry will be wrong at the next start."""


class Server(Raft):
    damaged: Durable[bool] = False
    lost_term: Durable[int] = 0  # of the most recent entry that it has had to drop
    lost_index: Durable[int] = 0

    def on_request(self, request: Submit | Damage) -> None:
        if isinstance(request, Submit):
            super().on_request(request)
        else:
            self.damaged = True

    def covers_loss(self, term: int, index: int) -> bool:
        return (term, index) >= (self.lost_term, self.lost_index)

    def on_start(self) -> None:
        super().on_start()
        last = len(self.log)
        if self.damaged and last > 0:
            if self.covers_loss(self.term_at(last), last):
                self.lost_term = self.term_at(last)
                self.lost_index = last
            self.log = self.log[:-1]
        self.damaged = False

    def is_up_to_date(self, m: RequestVote) -> bool:
        return super().is_up_to_date(m) and self.covers_loss(m.last_log_term, m.last_log_index)

    def start_election(self) -> None:
        if self.covers_loss(self.term_at(len(self.log)), len(self.log)):
            super().start_election()
        else:
            self.set_timer("timer", ELECTION_TIMEOUT_MS)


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
