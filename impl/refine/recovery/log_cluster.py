"""The goals of a replicated log with a leader, snapshots and changing members."""

from __future__ import annotations

from abc import abstractmethod
from collections.abc import Collection
from functools import partial
from random import Random
from typing import Any

from .timed_cluster import Stalled, TimedCluster

__all__ = ["LogCluster"]

QUIET_TIMEOUTS = 5
"""Longer than two quorum checks, and so than any leader without a quorum lasts."""

CRASH_ROUNDS, ROUND_COMMANDS = 20, 3
"""How often the leader compacts during a crash loop, and how many commands precede each time."""


class LogCluster(TimedCluster):
    """A subclass calls :meth:`execute` for each entry and snapshot that a server delivers."""

    def __init__(self, rng: Random) -> None:
        founders, spares = self.draw_size(rng)
        self.founders = tuple(range(founders))
        self.changes_members = self.is_defended and (spares > 0 or rng.random() < 0.2)
        self.compacts = rng.random() < 0.7
        self.executed: dict[int, int] = {}
        """The last index that each server has delivered since its start."""
        self.indices: dict[object, int] = {}
        """Where each command was first executed."""
        super().__init__(rng, founders + spares)

    def draw_size(self, rng: Random) -> tuple[int, int]:
        """Return the numbers of founders and of spare servers."""
        return rng.choice(((3, 0), (3, 0), (3, 0), (3, 2), (3, 2), (1, 3), (5, 0)))

    @abstractmethod
    def reign(self, n: int) -> Any:
        """Return the term or ballot that a server leads, or None."""

    @abstractmethod
    def members(self, n: int) -> Collection[int]:
        """Return those that must receive the log, as a server knows them."""

    @abstractmethod
    def voters(self, n: int) -> Collection[int]:
        """Return those that decide the next entry, as a server knows them."""

    @abstractmethod
    def is_idle(self, n: int) -> bool:
        """Whether a leader has completed all that it has begun."""

    @abstractmethod
    def propose(self, n: int, command: bytes) -> None: ...

    @abstractmethod
    def compact(self, n: int, chunks: int = 0) -> None:
        """Take a snapshot that needs at least ``chunks`` messages, if the protocol splits it."""

    @abstractmethod
    def count_entries(self, n: int) -> int:
        """Return the length of a server's log, without what it has compacted."""

    @abstractmethod
    def may_stop(self, n: int, removed: int) -> bool:
        """Whether a server says that a removed one may be switched off."""

    @abstractmethod
    def change_voters(self, n: int, voters: tuple[int, ...]) -> None: ...

    @abstractmethod
    def has_voters(self, n: int, voters: tuple[int, ...]) -> bool:
        """Whether a server knows that these alone decide from now on."""

    def use_leader(self, leader: int) -> None:
        """Reach the protocol's own goals under a stable leader."""

    def execute(self, n: int, index: int, command: object = None) -> None:
        self.executed[n] = index
        self.indices.setdefault(command, index)

    def leaders(self) -> list[int]:
        return [n for n in self.nodes if n in self.up and self.reign(n) is not None]

    def draw_voters(self) -> tuple[int, ...]:
        size = min(len(self.nodes), self.rng.choice((1, 2, 3, 3, 3, 4)))
        return tuple(sorted(self.rng.sample(self.nodes, size)))

    def request_at_random(self) -> None:
        rng = self.rng
        n, kind = rng.choice(self.leaders() or self.nodes), rng.random()
        if kind < 0.3 and self.compacts:
            self.compact(rng.choice((n, *self.nodes)))
        elif kind > 0.85 and self.changes_members:
            self.change_voters(n, self.draw_voters())
        else:
            for _ in range(rng.choice((1, 1, 1, 4))):
                self.propose(n, bytes(rng.choice((0, 1, 20))))

    # ------------------------------------------------------------------------------------- goals
    def serve(self) -> None:
        if self.up == self.healthy and self.rng.random() < 0.2:
            self.reach("finish what was begun, without clients", self.is_settled)
        self.commit("commit a retried command")

    def commit(self, goal: str) -> None:
        command = goal.encode()

        def retry() -> None:
            for n in self.leaders():
                self.propose(n, command)

        self.reach(goal, lambda: command in self.indices, retry)

    def is_settled(self) -> bool:
        """Whether a healthy leader is idle, and its healthy members have executed as much."""
        last = max(self.executed.values())
        return any(
            self.is_idle(n)
            and all(self.executed[m] == last for m in (n, *self.members(n)) if m in self.healthy)
            for n in self.leaders()
            if n in self.healthy
        )

    def converge(self, is_thorough: bool) -> None:
        self.reach("catch up, without further commands", self.is_settled)
        if not (is_thorough and self.is_defended):
            return
        leader = self.await_stable_leader()
        self.propose(leader, b"once")
        self.lose_messages()
        self.reach("commit a command whose messages were lost", lambda: b"once" in self.indices)
        self.use_leader(leader)
        self.heal()
        self.reach("bring the returning servers up to date", self.is_settled)
        ordeals = self.replace_voters, self.isolate_follower, self.crash_follower, self.restart_idle
        self.rng.choice((self.replace_voters, *ordeals))()

    def await_stable_leader(self) -> int:
        since: dict[tuple[int, Any], int] = {}

        def list_stable() -> list[int]:
            latest = self.now - QUIET_TIMEOUTS * self.timeout
            reigns = [(n, self.reign(n)) for n in self.leaders() if n in self.healthy]
            return [x[0] for x in reigns if since.setdefault(x, self.now) <= latest]

        self.reach(f"keep one leader for {QUIET_TIMEOUTS} timeouts", list_stable)
        return list_stable()[0]

    def heal(self) -> None:
        down = [n for n in self.nodes if n not in self.up]
        self.up = self.healthy = frozenset(self.nodes)
        self.passes = lambda _a, _b, _m: True
        for n in down:
            self.restart(n)

    def replace_voters(self) -> None:
        """Change the voters, while a server that has left is not heard for some time. Switch the
        others off as soon as one says that they may stop, or else when each knows it."""
        voters, leader = self.draw_voters(), self.await_stable_leader()
        if not all(map(self.counts, voters)):
            return
        self.reach("become idle", self.is_settled)
        old, until = self.voters(leader), self.now + self.rng.choice((0, 4 * self.timeout))
        self.passes = lambda a, _b, _m: self.now >= until or a in self.members(a) or a not in old

        def retry() -> None:
            for n in self.leaders():
                if not self.has_voters(n, voters):
                    self.change_voters(n, voters)

        def is_done() -> bool:
            return self.is_settled() and all(self.has_voters(n, voters) for n in voters)

        def is_released() -> bool:
            informed = [n for n in (*old, *voters) if self.has_voters(n, voters)]
            return any(self.may_stop(n, x) for n in informed for x in old) or is_done()

        if self.rng.random() < 0.6:
            self.reach(f"make {voters} the voters", is_released, retry)
            stay = voters if is_done() else self.rng.sample(voters, len(voters) // 2 + 1)
            self.up = self.healthy = frozenset(stay)
            self.reach("take over from the retired servers, without clients", self.is_settled)
        else:
            self.reach(f"make {voters} the voters", is_done, retry)
            members = self.members(voters[0])
            for n in (n for n in old if n not in members and self.counts(n)):
                self.reach(f"tell server {n} that it may stop", partial(self.may_stop, n, n))
            self.up = self.healthy = frozenset(voters)
        self.commit("commit without the retired servers")

    def crash_follower(self) -> None:
        """Let a follower that needs a snapshot crash after every few messages. The leader must go
        on compacting, and the follower must catch up afterwards."""
        leader, away, rng = self.await_stable_leader(), self.rng.choice(self.nodes), self.rng
        if away == leader or not self.suffices(self.healthy - {away}):
            return
        lives = 0

        def passes(_sender: int, to: int, _message: object) -> bool:
            nonlocal lives
            lives -= to == away
            return to != away or lives >= 0

        self.passes = passes
        for turn in range(CRASH_ROUNDS):
            for _ in range(ROUND_COMMANDS):
                self.propose(leader, b"filler")
            self.run(self.timeout // 2)
            self.compact(leader, chunks=40)
            if lives <= 0 and turn > 2:
                lives = rng.randint(1, 6)
                self.restart(away)
        if 3 * self.count_entries(leader) > 2 * CRASH_ROUNDS * ROUND_COMMANDS:
            raise Stalled(f"stop compacting while server {away} keeps crashing")
        self.heal()
        self.reach(f"bring server {away} up to date after its crashes", self.is_settled)

    def restart_idle(self) -> None:
        """Restart the leader or all servers of an idle cluster. No client helps them."""
        for n in self.rng.choice((self.leaders(), self.nodes)):
            self.restart(n)
        last = max(self.indices.values())
        self.reach(
            "return to their state after a restart, without clients",
            lambda: self.is_settled() and max(self.executed.values()) >= last,
        )

    def counts(self, n: int) -> bool:
        """Whether a server still has its first disk."""
        return True

    def isolate_follower(self) -> None:
        """Cut one server off from the leader while that compacts. It must not depose the leader,
        and must catch up afterwards."""
        leader = self.await_stable_leader()
        reign, away = self.reign(leader), self.rng.choice(self.nodes)
        if away == leader or not self.suffices(self.healthy - {away}):
            return
        self.passes = lambda a, b, _: {a, b} != {leader, away}
        for _ in range(self.rng.choice((0, 6, 40))):
            self.propose(leader, b"missed")
            self.run(self.timeout // 10)
        if self.compacts:
            self.compact(leader)
        self.run(3 * self.timeout)
        self.heal()
        self.run(self.timeout)
        self.reach(f"bring server {away} up to date", self.is_settled)
        if self.reign(leader) != reign:
            raise Stalled(f"lose their leader, although only server {away} was cut off from it")
