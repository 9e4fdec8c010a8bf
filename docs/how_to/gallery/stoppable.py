"""Stoppable Paxos (Lamport, Malkhi and Zhou, 2008): nothing is chosen after a stop command."""

from ballotproof import Cluster, Const, Holds, Model, invariant
from ballotproof.spec.nodes.multi_paxos import (
    Applied,
    Command,
    Id,
    MultiPaxos,
    MultiPaxosCluster,
    Role,
    Submit,
)


class Stoppable(MultiPaxos):
    stop = Const[Command]()

    stopped: bool = False  # this leader has proposed a stop, or has found one

    def is_void(self, slot: int) -> bool:
        """A reported stop was not chosen if a later slot has a proposal at least as high."""
        ballot = self.reported[slot].ballot
        return any(j > slot and p.ballot >= ballot for j, p in self.reported.items())

    def become_leader(self) -> None:
        stops = [
            i for i, p in self.reported.items() if p.command == self.stop and not self.is_void(i)
        ]
        self.stopped = len(stops) > 0
        if stops:
            end = min(stops)
            self.reported = {i: p for i, p in self.reported.items() if i <= end}
        super().become_leader()

    def recovered_command(self, slot: int) -> Command | None:
        command = super().recovered_command(slot)
        return None if command == self.stop and self.is_void(slot) else command

    def on_request(self, request: Submit) -> None:
        if self.role == Role.LEADER and not self.stopped:
            self.stopped = request.command == self.stop
            self.propose(request.command)


class StoppableCluster(MultiPaxosCluster, Cluster[Stoppable]):
    @invariant
    def nothing_after_stop(self) -> bool:
        return all(
            b.slot <= a.slot
            for _, a in self.outputs
            for _, b in self.outputs
            if isinstance(a, Applied) and isinstance(b, Applied) and a.command == self.stop
        )


MODELS = [
    Model(
        name="3 nodes",
        protocol=StoppableCluster,
        sizes={Id: 3, Command: 2},
        constants={"stop": 1, "max_ballots": 2, "max_slot": 2},
        expect=Holds(),
    )
]

PROGRESS = False  # it is meant to stop
