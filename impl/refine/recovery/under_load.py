"""The recovery test under load: a server catches up over a slow link while clients go on.

All servers start from the disks of a long history. One of them, the *laggard*, lacks a large state
or many entries, and returns late. It must catch up in a time, and with a number of bytes, that are
proportional to what it has missed.
"""

from __future__ import annotations

from abc import abstractmethod
from collections.abc import Callable
from random import Random
from typing import NamedTuple

from ...paxos.multi import messages as paxos_messages
from ...paxos.multi import server as paxos
from ...raft import records, requests
from ...raft.config import Config
from ...raft.configuration import Configuration
from ...raft.log import Entry, Log
from .charged_cluster import ChargedCluster, Prices
from .log_cluster import LogCluster
from .paxos import PacedMultiPaxosCluster
from .raft import RaftCluster
from .timed_cluster import Limits, Stalled
from .trials import Recovery

__all__: list[str] = []

MOST_COPIES = 2
"""The bound on the bytes that are sent to the laggard, over those that it was missing."""

MOST_SLOWDOWN, ELECTION_TIMEOUTS = 3, 12
"""The bound on the time: a multiple of what the spare bandwidth allows, and a few elections."""

COMPACTED = 100_000
"""The index of the snapshot with which the history on the disks begins."""


class Scenario(NamedTuple):
    """**Units** ticks and bytes."""

    state_bytes: int
    entries: int
    entry_bytes: int
    """The log after the snapshot has ``entries`` of this size."""
    has_snapshot: bool
    """Whether the laggard lacks only those entries."""
    transfer_ticks: int
    """How long its link needs for what it lacks at first."""
    load: float
    """The share of that link, and at most of the leader's time, that the clients use."""
    request_ticks: int
    """The clients write and read once in this time."""
    compaction_ticks: int
    heartbeat_ticks: int
    is_needed: bool
    """Whether other followers fail as the laggard returns, so that each commit needs it."""
    break_ticks: int | None
    """How long after its return all messages in flight are lost."""

    @property
    def missing_bytes(self) -> int:
        return self.entries * self.entry_bytes + (0 if self.has_snapshot else self.state_bytes)


def draw_scenario(rng: Random) -> Scenario:
    has_snapshot, entries = rng.random() < 0.3, rng.choice((40, 40, 200, 1000))
    transfer_ticks = rng.choice((100, 100, 200, 400))
    return Scenario(
        state_bytes=rng.randint(2 << 20, 4 << 20),
        entries=entries,
        entry_bytes=(2 << 20 if has_snapshot else rng.choice((1 << 14, 1 << 20))) // entries,
        has_snapshot=has_snapshot,
        transfer_ticks=transfer_ticks,
        load=rng.choice((0.05, 0.25, 0.5)),
        request_ticks=transfer_ticks // rng.choice((10, 10, 20)),
        compaction_ticks=rng.choice((transfer_ticks // 2, 2 * transfer_ticks, 1 << 30)),
        heartbeat_ticks=rng.choice((10, 25)),
        is_needed=rng.random() < 0.25,
        break_ticks=rng.choice((None, None, rng.randrange(transfer_ticks))),
    )


def draw_prices(rng: Random, x: Scenario, servers: int) -> Prices:
    """The laggard is the last server. For a write and a read, a leader takes at most four steps for
    each server, and syncs four times. Half of its load goes to each."""
    rate, ticks = x.missing_bytes / x.transfer_ticks, x.load * x.request_ticks / 2
    return Prices(
        link_rates=(*[rate * rng.choice((1, 20))] * (servers - 1), rate),
        queue_bytes=rng.choice((1 << 19, 2 << 20, 32 << 20)),
        latency=rng.choice((0, 1, 3)),
        handler=ticks / (4 * servers),
        sync=ticks / 4,
    )


class LoadedCluster(ChargedCluster, LogCluster):
    """A subclass supplies the disks and the requests of its core."""

    def __init__(self, rng: Random) -> None:
        self.scenario = x = draw_scenario(rng)
        self.size = rng.choice((3, 3, 3, 3, 5))
        self.laggard, self.state = self.size - 1, bytes(x.state_bytes)
        self.set_prices(draw_prices(rng, x, self.size))
        self.command = bytes(int(x.load * x.request_ticks * self.prices.link_rates[-1]))
        self.written: set[int] = set()
        """The indices at which the clients' command was executed."""
        super().__init__(rng)
        self.configure()
        for n in self.nodes:
            is_current = n != self.laggard
            if is_current or x.has_snapshot:
                self.write_history(n, x.entries if is_current else 0)
            self.restart(n)

    def draw_size(self, rng: Random) -> tuple[int, int]:
        return self.size, 0

    @abstractmethod
    def configure(self) -> None:
        """Replace the tiny random limits of the other recovery tests by those of real servers."""

    @abstractmethod
    def write_history(self, n: int, entries: int) -> None:
        """Put the snapshot and so many entries on a server's disk."""

    @abstractmethod
    def read(self, n: int) -> None: ...

    def execute(self, n: int, index: int, command: object = None) -> None:
        self.executed[n] = index
        if command is self.command:
            self.written.add(index)

    def run_clients(self) -> None:
        """Let the time between two requests pass. The clients do not wait for answers."""
        x = self.scenario
        for n in self.leaders():
            self.propose(n, self.command)
            self.read(n)
        self.run(x.request_ticks)

    def recover_laggard(self) -> float:
        """Return the bytes that were sent to it, over those that it lacked. **Errors** Stalled."""
        x = self.scenario
        self.up -= {self.laggard}
        while len(self.written) < 3:
            self.run_clients()
            if self.now > ELECTION_TIMEOUTS * self.timeout:
                raise Stalled("fail to serve after a restart")
        self.heal()
        if x.is_needed:
            followers = [n for n in self.nodes[:-1] if n not in self.leaders()]
            self.up = self.healthy = self.up.difference(followers[: self.size // 2])
        self.catch_up()
        lacked = x.missing_bytes + len(self.written) * len(self.command)
        copies = self.carried_bytes[self.laggard] / lacked
        if copies > MOST_COPIES:
            raise Stalled(f"send {copies:.1f} times the bytes that server {self.laggard} lacks")
        return copies

    def catch_up(self) -> None:
        """Run until new commands were executed, and each server has all but the last few."""
        x, began, sent, old = self.scenario, self.now, self.sent, len(self.written)
        limit = MOST_SLOWDOWN * x.transfer_ticks / (1 - x.load) + ELECTION_TIMEOUTS * self.timeout
        while len(self.written) < old + 3 or any(
            self.executed[n] < sorted(self.written)[-3] for n in self.up
        ):
            before = self.now - began
            if before > limit:
                raise Stalled(f"fail to bring all up to date in {before // self.timeout} timeouts")
            self.run_clients()
            if x.break_ticks in range(before, self.now - began):
                self.lose_messages()
            if before // x.compaction_ticks < (self.now - began) // x.compaction_ticks:
                for n in sorted(self.up):
                    self.compact(n)
        self.costs = Limits((self.now - began) / self.timeout, (self.sent - sent) // len(self.up))


class LoadedRaft(LoadedCluster, RaftCluster):
    def configure(self) -> None:
        """A link must carry one message well within an election timeout."""
        is_fast = self.prices.link_rates[-1] * self.timeout > 2 * Config().most_bytes
        most_bytes = Config().most_bytes if is_fast and self.rng.random() < 0.5 else 1 << 16
        self.config = Config(heartbeat_ticks=self.scenario.heartbeat_ticks, most_bytes=most_bytes)

    def write_history(self, n: int, entries: int) -> None:
        snapshot = records.Snapshot(COMPACTED, 1, Configuration(self.founders), self.state)
        entry = Entry(1, bytes(self.scenario.entry_bytes))
        log = Log().compacted(COMPACTED, 1).with_entries(COMPACTED, (entry,) * entries)
        self.disks[n] = records.Durable(1, None, log, snapshot)

    def read(self, n: int) -> None:
        self.give(n, requests.Read(self.serial, self.now))

    def compact(self, n: int, chunks: int = 0) -> None:
        self.give(n, requests.Compact(self.executed[n], self.state))


class LoadedMultiPaxos(LoadedCluster, PacedMultiPaxosCluster):
    def configure(self) -> None:
        self.options = paxos.Options(heartbeat_ticks=self.scenario.heartbeat_ticks)
        self.flow_limits = {}

    def write_history(self, n: int, entries: int) -> None:
        snapshot = paxos_messages.Snapshot(COMPACTED, ((1, self.founders),), self.state)
        entry = paxos_messages.Execute(bytes(self.scenario.entry_bytes))
        self.disks[n] = paxos.Durable(snapshot, round=1, chosen=(entry,) * entries)

    def read(self, n: int) -> None:
        self.propose(n, b"read")

    def compact(self, n: int, chunks: int = 0) -> None:
        self.give(n, paxos.Compact(self.executed[n], self.state))


def run_loaded_trials(
    make: Callable[[Random], LoadedCluster], recoveries: int, seed: int
) -> Recovery:
    """Run the scenarios ``seed``, ``seed + 1`` and so on, until one stalls."""
    timeouts, messages, copies = 0.0, 0, 0.0
    for done in range(recoveries):
        cluster = make(Random(seed + done))
        try:
            copies = max(copies, cluster.recover_laggard())
        except Stalled as error:
            lines = [
                f"stall: servers {', '.join(map(str, sorted(cluster.up)))} {error}",
                f"repeat it with load=True, seed={seed + done}",
                f"  {cluster.scenario}",
                f"  {cluster.prices}",
                *(f"  {n}: {cluster.describe(n)[:200]}" for n in sorted(cluster.up)),
            ]
            return Recovery(done, timeouts, messages, "\n".join(lines), copies)
        timeouts = max(timeouts, cluster.costs.timeouts)
        messages = max(messages, cluster.costs.messages)
    return Recovery(recoveries, timeouts, messages, copies=copies)
