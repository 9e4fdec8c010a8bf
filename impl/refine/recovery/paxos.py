"""The two Paxos cores in the recovery test."""

from __future__ import annotations

from copy import deepcopy
from random import Random
from typing import Any, Self

from ...paxos import single_decree
from ...paxos.ballot import Ballot
from ...paxos.multi import server, step
from ...paxos.multi.messages import Execute, Reconfigure
from ...paxos_flow.control import FlowControl
from .log_cluster import LogCluster
from .timed_cluster import TimedCluster, has_majority

__all__ = ["MultiPaxosCluster", "SingleDecreeCluster"]


class SingleDecreeCluster(TimedCluster):
    timeout = single_decree.RETRY_TICKS << single_decree.MOST_DOUBLINGS

    def __init__(self, rng: Random) -> None:
        self.informed: set[int] = set()
        super().__init__(rng, rng.choice((3, 3, 4, 5)))

    def recover(self, n: int, lost: bool) -> tuple[single_decree.Server, single_decree.Effects]:
        return single_decree.recover(n, self.nodes, self.disks.get(n, single_decree.Durable())), ()

    def step(
        self, n: int, given: single_decree.Input
    ) -> tuple[single_decree.Server, single_decree.Effects]:
        return single_decree.step(self.servers[n], given)

    def deliver(self, n: int, value: bytes) -> None:
        self.informed.add(n)

    def request_at_random(self) -> None:
        n = self.rng.choice(self.nodes)
        if self.servers[n].chosen is not None:
            self.restart(n)  # or else nothing would be left to do
        self.give(n, single_decree.Propose(bytes(n)))

    def serve(self) -> None:
        """The core retries by itself, so each client asks once."""
        asked = self.rng.sample(sorted(self.healthy), self.rng.choice((1, len(self.healthy))))
        self.informed = set()
        for n in asked:
            self.give(n, single_decree.Propose(b"new"))
        self.reach("tell each proposer the chosen value", lambda: self.informed.issuperset(asked))


class MultiPaxosCluster(LogCluster):
    def __init__(self, rng: Random) -> None:
        self.options = server.Options(
            heartbeat_ticks=25,
            window=rng.choice((1, 2, 2, 4, 16)),
            most_entries=rng.choice((1, 3, 64)),
            most_waiting=rng.choice((1, 8)),
        )
        self.proposed: set[tuple[int, tuple[int, ...]]] = set()
        """Each group that was proposed in the past, with its slot."""
        super().__init__(rng)

    def recover(self, n: int, lost: bool) -> tuple[server.Server, server.Effects]:
        self.executed[n] = 0
        disk = self.disks.setdefault(n, server.initial_durable_state(self.founders))
        return server.recover(n, disk, self.options)

    def step(self, n: int, given: server.Input) -> tuple[server.Server, server.Effects]:
        s, effects = self.step_server(n, given)
        if self.changes_members and s.leading is not None:
            for slot, x in enumerate(s.leading.proposals, s.last_executed_slot + 1):
                if isinstance(x.entry, Reconfigure):
                    self.proposed.add((slot, x.entry.members))
        return s, effects

    def step_server(self, n: int, given: server.Input) -> tuple[server.Server, Any]:
        return step.step(self.servers[n], given)

    def store(self, n: int, record: server.DurableStateUpdate) -> None:
        self.disks[n] = server.apply_record(self.disks[n], record)

    def deliver(self, n: int, value: server.Output) -> None:
        match value:
            case server.SlotChosen(slot, entry):
                self.execute(n, slot, entry.command if isinstance(entry, Execute) else None)
            case server.SnapshotInstalled(snapshot):
                self.execute(n, snapshot.through)
            case server.Rejected():
                pass

    def suffices(self, servers: frozenset[int]) -> bool:
        """They are a majority of each group that may decide a slot which none of them knows."""
        best: server.Server = self.servers[max(servers, key=self.executed.__getitem__)]
        waiting = [x for s in self.servers.values() if s.leading for x in s.leading.waiting]
        groups = [
            *(members for _, members in best.groups),
            *(members for slot, members in self.proposed if slot > best.last_executed_slot),
            *(x.members for x in waiting if isinstance(x, Reconfigure)),
        ]
        return all(has_majority(servers, x) for x in groups)

    def reign(self, n: int) -> Ballot | None:
        s: server.Server = self.servers[n]
        return s.leading.ballot if s.leading is not None and s.is_leader else None

    def members(self, n: int) -> tuple[int, ...]:
        s: server.Server = self.servers[n]
        return s.all_members

    def is_idle(self, n: int) -> bool:
        s = self.servers[n]
        return len(s.groups) == 1 and not (s.leading.proposals or s.leading.waiting)

    def propose(self, n: int, command: bytes) -> None:
        self.give(n, server.Propose(command))

    def compact(self, n: int, chunks: int = 0) -> None:
        self.give(n, server.Compact(self.executed[n], b"state"))

    def count_entries(self, n: int) -> int:
        return len(self.servers[n].durable.chosen)

    def may_stop(self, n: int, removed: int) -> bool:
        return bool(self.servers[n].may_stop(removed))

    def voters(self, n: int) -> tuple[int, ...]:
        s: server.Server = self.servers[n]
        return s.acceptors_for_slot(s.last_executed_slot + 1)

    def change_voters(self, n: int, voters: tuple[int, ...]) -> None:
        self.give(n, server.ChangeMembership(voters))

    def has_voters(self, n: int, voters: tuple[int, ...]) -> bool:
        return all(members == voters for _, members in self.servers[n].groups)

    def describe(self, n: int) -> str:
        s: server.Server = self.servers[n]
        return (
            f"executed {s.last_executed_slot}, groups {s.groups}, promised {s.durable.promised}, "
            f"leading {s.leading}"
        )


class PacedMultiPaxosCluster(MultiPaxosCluster):
    """The core with its flow control, whose limits are so small that every rule applies."""

    def __init__(self, rng: Random) -> None:
        self.flows: dict[int, FlowControl] = {}
        self.flow_limits: dict[str, Any] = {
            "chunk_bytes": rng.choice((1, 2, 64)),
            "window_bytes": rng.choice((2, 200, 1 << 18)),
        }
        super().__init__(rng)

    def recover(self, n: int, lost: bool) -> tuple[server.Server, server.Effects]:
        self.flows[n] = FlowControl(**self.flow_limits)
        return super().recover(n, lost)

    def step_server(self, n: int, given: server.Input) -> tuple[server.Server, Any]:
        return self.flows[n].step(self.servers[n], given)

    def fork(self, rng: Random) -> Self:
        other = super().fork(rng)
        other.flows = deepcopy(self.flows)
        return other
