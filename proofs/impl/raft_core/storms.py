"""Random runs of the Raft core as the hosts import it, with every input and boundary values."""

from __future__ import annotations

from collections.abc import Callable
from random import Random
from typing import Any

from ....impl.core import Receive, TimerExpired
from ....impl.raft import requests, step
from ....impl.raft.config import Config
from ....impl.raft.log import SIZE
from ....impl.raft.records import Durable
from ....impl.raft.server import Effects, Input, Role, Server, Timer
from ....impl.raft.snapshots import MOST_AHEAD
from ....impl.testing.cores import RaftAdapter
from ....impl.testing.world import UntimedWorld
from ..side_by_side import Wire

__all__ = ["Storm"]

Observer = Callable[[Server, Durable, Input | None, Server, Durable, Effects], None]
"""Is given a server and its disk, the input (None for a restart), and what results."""


def draw_config(chance: Random) -> Config:
    if chance.random() < 0.15:
        return Config()
    check_quorum = chance.random() < 0.6
    return Config(
        most_entries=chance.choice((1, 2, 5, SIZE, 2 * SIZE)),
        most_bytes=chance.choice((1, 6, 1 << 20)),
        window=chance.choice((0, 1, 3, 16, 2 * MOST_AHEAD)),
        backtrack=chance.random() < 0.7,
        pre_vote=chance.random() < 0.5,
        check_quorum=check_quorum,
        lease_ticks=chance.choice((0, 50)) if check_quorum else 0,
        chunk_bytes=chance.choice((1, 3, 4, 1 << 16)),
        keep_entries=chance.choice((0, 0, 1, 5, SIZE)),
        most_uncommitted=chance.choice((0, 0, 0, 8)),
    )


class Storm(UntimedWorld):
    """Servers numbered from 0, some of which found the cluster. ``run`` alternates between a random
    event and a period in which messages arrive."""

    def __init__(self, chance: Random) -> None:
        self.chance, self.config, self.wire = chance, draw_config(chance), Wire(chance)
        self.nodes = range(chance.choice((2, 3, 3, 3, 4, 4, 5, 7)))
        count = chance.choice((len(self.nodes), chance.randint(1, len(self.nodes))))
        self.founders = tuple(sorted(chance.sample(self.nodes, count)))
        self.disks = [Durable() for _ in self.nodes]
        self.servers = [self.recover(a)[0] for a in self.nodes]
        self.now = self.steps = 0
        self.observe: Observer = lambda *_: None

    def recover(self, a: int) -> tuple[Server, Effects]:
        founders = self.founders if a in self.founders else ()
        return RaftAdapter.recover(a, founders, self.disks[a], self.config)

    def written(self, disk: Any, record: Any) -> Any:
        return RaftAdapter.written(disk, record)

    def _transmit(self, a: int, to: int, message: Any) -> None:
        self.wire.send(a, to, message)

    def give(self, a: int, given: Input | None) -> None:
        before, disk = self.servers[a], self.disks[a]
        self.servers[a], effects = self.recover(a) if given is None else step.step(before, given)
        self.perform(a, effects)
        self.steps += 1
        self.observe(before, disk, given, self.servers[a], self.disks[a], effects)

    def run(self, steps: int) -> None:
        events = {
            self.elect: 2, self.beat: 6, self.propose: 5, self.read: 3, self.change: 4,
            self.compact: 4, self.cut: 3, self.crash: 2, self.disturb: 3,
        }  # fmt: skip
        while self.steps < steps:
            self.now += self.chance.choice((0, 1, 10, 60))
            leaders = [s for s in self.servers if s.role is Role.LEADER]
            if not leaders and self.chance.random() < 0.7:
                self.elect(self.chance.choice(self.nodes))
            else:
                is_aimed = leaders and self.chance.random() < 0.85
                a = self.chance.choice(leaders).me if is_aimed else self.chance.choice(self.nodes)
                self.chance.choices(list(events), list(events.values()))[0](a)
            for _ in range(self.chance.choice((0, 2, 8, 40, 40))):
                if self.wire.queue:
                    sender, to, message = self.wire.receive()
                    self.give(to, Receive(sender, message, self.now))

    def expire(self, a: int, timer: Timer) -> None:
        self.give(a, TimerExpired(timer, self.now))

    # ---------------------------------------------------------------------------------- events
    def elect(self, _: int) -> None:
        for s in self.servers:
            if s.recent:
                self.expire(s.me, Timer.ELECTION)
        self.expire(self.chance.choice(self.nodes), Timer.ELECTION)

    def beat(self, a: int) -> None:
        self.expire(a, Timer.HEARTBEAT)

    def propose(self, a: int) -> None:
        """Propose a few commands, or enough to reach the end of a piece of the log."""
        to_end = -self.servers[a].log.last_index % SIZE
        is_burst = self.servers[a].role is Role.LEADER and self.chance.random() < 0.2
        counts = (to_end, to_end + 1, to_end + SIZE + 2) if is_burst else (1, 1, 2, 4)
        for _ in range(self.chance.choice(counts)):
            self.give(a, requests.Propose(self.chance.randbytes(self.chance.choice((0, 1, 4)))))
        if is_burst:
            del self.wire.queue[: -3 * len(self.nodes)]

    def read(self, a: int) -> None:
        for _ in range(self.chance.choice((1, 3))):
            self.give(a, requests.Read(self.steps, self.now, self.steps % 5 > 0))

    def change(self, a: int) -> None:
        chance = self.chance
        kinds = requests.AddVoter, requests.AddVoter, requests.AddLearner, requests.Remove
        count = chance.choice((0, 0, 0, 1) if self.servers[a].configuration.joint else (0, 1, 1, 3))
        changes = tuple(chance.choice(kinds)(chance.choice(self.nodes)) for _ in range(count))
        self.give(a, requests.ChangeMembership(changes, chance.choice(list(requests.Transition))))

    def compact(self, a: int) -> None:
        a = self.chance.choice((a, a, self.chance.choice(self.nodes)))
        s = self.servers[a]
        index = self.chance.choice((s.commit, s.commit, self.chance.randint(0, s.log.last_index)))
        size = self.chance.choice((0, 1, 4, 12, 12, 13, MOST_AHEAD + 6))
        self.give(a, requests.Compact(index, self.chance.randbytes(size), self.steps % 5 > 0))

    def cut(self, _: int) -> None:
        self.wire.isolated = set() if self.wire.isolated else {self.chance.choice(self.nodes)}

    def crash(self, _: int) -> None:
        self.give(self.chance.choice(self.nodes), None)

    def disturb(self, a: int) -> None:
        peer = self.chance.choice(self.nodes)
        inputs: list[tuple[int, Input]] = [
            (a, requests.Transfer(peer)),
            (a, requests.Unreachable(peer)),
            (peer, requests.ForgetLeader()),
            (a, TimerExpired(Timer.QUORUM, self.now)),
            (a, TimerExpired(Timer.TRANSFER, self.now)),
        ]
        self.give(*self.chance.choice(inputs))
