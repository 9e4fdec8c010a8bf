"""The Raft core in the recovery test, with random settings."""

from __future__ import annotations

from random import Random

from ...raft import membership, records, requests, restart, step
from ...raft.config import Config
from ...raft.configuration import Configuration
from ...raft.placed import Placed
from ...raft.server import Effects, Input, Role, Server
from .log_cluster import LogCluster
from .timed_cluster import Stalled

__all__ = ["RaftCluster"]


class RaftCluster(LogCluster):
    survives_lost_disks = True

    def __init__(self, rng: Random) -> None:
        self.is_defended = rng.random() < 0.8
        self.config = Config(
            pre_vote=self.is_defended,
            check_quorum=self.is_defended,
            heartbeat_ticks=25,
            most_entries=rng.choice((1, 3, 64)),
            most_bytes=rng.choice((8, 1 << 20)),
            window=rng.choice((0, 1, 2, 16)),
            backtrack=rng.random() < 0.8,
            lease_ticks=rng.choice((0, 0, 50)) if self.is_defended else 0,
            chunk_bytes=rng.choice((2, 64)),
            keep_entries=rng.choice((0, 0, 3)),
            most_uncommitted=rng.choice((0, 0, 3)),
        )
        self.appended: set[Placed] = set()
        """Each configuration that any log has had."""
        self.committed: dict[int, Configuration] = {}
        self.highest_commit = 0
        self.answered: set[int] = set()
        super().__init__(rng)
        self.committed[0] = Configuration(self.founders)

    def recover(self, n: int, lost: bool) -> tuple[Server, Effects]:
        if lost or n not in self.disks:
            self.disks[n] = records.Durable()
        self.executed[n] = 0
        initial = Configuration(self.founders if n in self.founders else ())
        return restart.recovered(n, initial, self.disks[n], self.config, lost)

    def step(self, n: int, given: Input) -> tuple[Server, Effects]:
        return step.step(self.servers[n], given)

    def store(self, n: int, record: records.Record) -> None:
        self.disks[n] = records.written(self.disks[n], record)
        self.appended.update(self.servers[n].configurations[1:])

    def deliver(self, n: int, value: requests.Output) -> None:
        match value:
            case requests.Applied(index, entry):
                self.execute(n, index, entry.payload)
                self.highest_commit = max(self.highest_commit, index)
                if isinstance(entry.payload, Configuration):
                    self.committed[index] = entry.payload
            case requests.Restored(snapshot):
                self.execute(n, snapshot.index)
            case requests.ReadReady(name):
                self.answered.add(name)
            case _:
                pass

    def suffices(self, servers: frozenset[int]) -> bool:
        """They are a quorum of the committed configuration, and of each that may still follow."""
        pending = [x.configuration for x in self.appended if x.index > self.highest_commit]
        intact = [n for n in servers if self.counts(n)]
        return all(x.quorum(intact) for x in (self.committed[max(self.committed)], *pending))

    def counts(self, n: int) -> bool:
        return bool(self.servers[n].counts)

    def reign(self, n: int) -> int | None:
        s: Server = self.servers[n]
        return s.term if s.role is Role.LEADER else None

    def members(self, n: int) -> tuple[int, ...]:
        s: Server = self.servers[n]
        return s.configuration.members

    def is_idle(self, n: int) -> bool:
        s: Server = self.servers[n]
        is_changing = s.configuration.joint or s.transfer is not None
        return s.commit == s.log.last_index and not (is_changing or s.reads.pending)

    def propose(self, n: int, command: bytes) -> None:
        self.give(n, requests.Propose(command))

    def compact(self, n: int, chunks: int = 0) -> None:
        size = chunks * self.config.chunk_bytes + self.executed[n] % 4 * 3
        self.give(n, requests.Compact(self.executed[n], bytes(size)))

    def count_entries(self, n: int) -> int:
        s: Server = self.servers[n]
        return s.log.last_index - s.log.base

    def may_stop(self, n: int, removed: int) -> bool:
        return membership.may_stop(self.servers[n], removed)

    def voters(self, n: int) -> tuple[int, ...]:
        s: Server = self.servers[n]
        return s.configuration.voters

    def change_voters(self, n: int, voters: tuple[int, ...]) -> None:
        changes: list[requests.Change] = [requests.AddVoter(m) for m in voters]
        for m in self.nodes:
            if m not in voters:
                is_learner = self.rng.random() < 0.3
                changes.append(requests.AddLearner(m) if is_learner else requests.Remove(m))
        self.give(n, requests.ChangeMembership(tuple(changes)))

    def has_voters(self, n: int, voters: tuple[int, ...]) -> bool:
        s: Server = self.servers[n]
        return s.configuration.voters == voters and not s.configuration.joint

    def request_at_random(self) -> None:
        rng = self.rng
        n, other = rng.choice(self.leaders() or self.nodes), rng.choice(self.nodes)
        if rng.random() < 0.8:
            super().request_at_random()
        elif rng.random() < 0.1:
            self.give(other, requests.ForgetLeader())
        else:
            asked = (
                requests.Read(0, self.now),
                requests.Transfer(other),
                requests.Unreachable(other),
            )
            self.give(n, rng.choice(asked))

    def use_leader(self, leader: int) -> None:
        for name in (1, 2):
            self.give(leader, requests.Read(name, self.now))
        if self.rng.random() < 0.5:
            self.lose_messages()
        self.reach("answer two reads", lambda: self.answered >= {1, 2})
        voters = self.servers[leader].configuration.voters
        other = self.rng.choice(self.nodes)
        if other in voters and other in self.healthy:
            self.transfer_leadership(other)
        elif other not in voters and self.counts(other):
            self.add_voter(other)

    def transfer_leadership(self, to: int) -> None:
        def retry() -> None:
            for n in self.leaders():
                self.give(n, requests.Transfer(to))

        self.reach(f"hand the leadership to server {to}", lambda: to in self.leaders(), retry)

    def add_voter(self, new: int) -> None:
        """Add a server to a bare majority, which may then need it for its quorum."""
        is_down = new not in self.up
        self.up = self.healthy = self.healthy | {new}
        self.passes = lambda _a, _b, _m: True
        if is_down:
            self.restart(new)
        leader = self.await_stable_leader()
        self.run(self.rng.randrange(self.timeout))
        term = self.servers[leader].term
        is_ahead = self.servers[new].term > term
        self.give(leader, requests.ChangeMembership((requests.AddVoter(new),)))
        self.reach(f"add server {new}", self.is_settled)
        if self.reign(leader) != term and not is_ahead:
            raise Stalled(f"lose their leader by adding server {new}")

    def describe(self, n: int) -> str:
        s: Server = self.servers[n]
        return (
            f"{s.role.value} in term {s.term}, log {s.log.base + 1}..{s.log.last_index} ending in "
            f"term {s.log.last_term}, commit {s.commit}, counts={s.counts}, {s.configuration}"
        )
