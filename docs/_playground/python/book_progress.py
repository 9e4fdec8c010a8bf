"""Goals that an edited core must reach, since code that does nothing is safe.

Three servers run on a fair schedule: every message between connected servers arrives at once, a
timer fires when it is due, and clients repeat their requests. The goals ask only for results, so
any way of reaching them passes.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import partial
from random import Random
from types import CodeType
from typing import Any

from book_rounds import describe_trail
from book_runs import Failure

from ballotproof.impl.core import Deliver, SetTimer, TimerExpired
from ballotproof.impl.paxos import single_decree
from ballotproof.impl.paxos.multi import server as multi
from ballotproof.impl.paxos.multi.messages import Execute
from ballotproof.impl.raft import requests
from ballotproof.impl.raft.config import FIGURE_2, Config
from ballotproof.impl.raft.server import Role
from ballotproof.proofs.impl.searches.paxos_runs import MultiPaxosWorld, SingleDecreeWorld
from ballotproof.proofs.impl.searches.raft_runs import COMPACT, READ, RaftWorld
from ballotproof.proofs.impl.searches.random_runs import RESTART, Violation, World
from ballotproof.proofs.impl.searches.run_search import Trail, shrink

SERVERS = (1, 2, 3)
MOST_STEPS = 3000
"""For one goal: enough for dozens of elections."""
SHOWN_STEPS = 20
"""How much of a futile attempt is shown."""
RETRY_TICKS = 50

Goal = tuple[str, Callable[[], object], Callable[[], bool]]
"""What must happen, the clients' request, and the test of whether it has happened."""


class FairRun:
    """A world with timers that fire in order. Servers that are not ``connected`` take no steps."""

    def __init__(self, world: World) -> None:
        self.world, self.rng, self.now = world, Random(0), 0
        self.connected = list(SERVERS)
        self.due: dict[tuple[int, Any], int] = {}
        self.delivered: list[tuple[int, Any]] = []
        world.start()
        for a in SERVERS:
            self._note_effects(a)

    def give(self, a: int, what: Any) -> None:
        self.world.give(a, what)
        self._note_effects(a)

    def _note_effects(self, a: int) -> None:
        for effect in self.world.effects[a]:
            if isinstance(effect, SetTimer):
                self.due[a, effect.timer] = self.now + self.rng.randint(effect.least, effect.most)
            elif isinstance(effect, Deliver):
                self.delivered.append((a, effect.value))

    def restart(self) -> None:
        self.due.clear()
        for a in SERVERS:
            self.give(a, RESTART)

    def list_leaders(self) -> list[int]:
        servers = self.world.servers
        if isinstance(self.world, RaftWorld):
            return [a for a in self.connected if servers[a].role is Role.LEADER]
        return [a for a in self.connected if servers[a].is_leader]

    def ask_leaders(self, request: Any) -> None:
        for a in self.list_leaders():
            self.give(a, request)

    def all_deliver(self, is_wanted: Callable[[Any], bool]) -> bool:
        return {a for a, value in self.delivered if is_wanted(value)} >= {*self.connected}

    def reach(self, ask: Callable[[], object], is_reached: Callable[[], bool]) -> bool:
        """Take steps until the goal is reached, or for too long. **Errors** Violation."""
        self.delivered.clear()
        retry = self.now
        for _ in range(MOST_STEPS):
            if is_reached():
                return True
            timers = [x for x, at in self.due.items() if x[0] in self.connected and at < retry]
            if self.world.flying:
                a, given = self.world.flying.pop(0)
                if a in self.connected and given.sender in self.connected:
                    self.give(a, given)
            elif timers:
                a, timer = min(timers, key=self.due.__getitem__)
                self.now = max(self.now, self.due.pop((a, timer)))
                self.give(a, TimerExpired(timer))
            else:
                self.now, retry = retry, retry + RETRY_TICKS
                ask()
        return False


def _serve(run: FairRun, when: str) -> Goal:
    command = b"%d" % len(run.world.events)
    propose = requests.Propose if isinstance(run.world, RaftWorld) else multi.Propose

    def is_wanted(value: Any) -> bool:
        if isinstance(value, multi.SlotChosen):
            return value.entry == Execute(command)
        return isinstance(value, requests.Applied) and value.entry.payload == command

    return (
        f"{when}, each connected server applies a new command",
        partial(run.ask_leaders, propose(command)),
        partial(run.all_deliver, is_wanted),
    )


def _list_log_goals(run: FairRun) -> Iterator[Goal]:
    yield _serve(run, "without any fault")
    _, ask, _ = _serve(run, "")
    ask()  # the leader is left with an entry that nobody else gets
    run.connected.remove(min(run.list_leaders(), default=1))
    yield _serve(run, "while the leader is cut off")
    run.connected = list(SERVERS)
    yield _serve(run, "after the old leader has returned")
    run.restart()
    yield _serve(run, "after all servers have restarted")


def _list_raft_goals(run: FairRun) -> Iterator[Goal]:
    yield from _list_log_goals(run)
    yield (
        "a read is answered",
        partial(run.ask_leaders, READ),
        lambda: any(isinstance(x, requests.ReadReady) for _, x in run.delivered),
    )
    follower = min({*SERVERS} - {*run.list_leaders()}, default=1)
    run.connected.remove(follower)
    yield _serve(run, "while a follower is cut off")
    for a in run.connected:
        run.give(a, COMPACT)
    run.world.hold_messages()
    run.connected = list(SERVERS)
    yield _serve(run, "when a follower needs a snapshot")
    yield (
        f"the leader hands over to s{follower}",
        partial(run.ask_leaders, requests.Transfer(follower)),
        lambda: follower in run.list_leaders(),
    )
    for changes, voters in (
        ((requests.Remove(3),), {1, 2}),
        ((requests.AddVoter(3), requests.Remove(1)), {2, 3}),
    ):
        yield (
            f"the voters change to {voters}",
            partial(run.ask_leaders, requests.ChangeMembership(changes)),
            partial(_has_voters, run, voters),
        )


def _has_voters(run: FairRun, voters: set[int]) -> bool:
    return all({*run.world.servers[a].configuration.electorate} == voters for a in voters)


def _list_decree_goals(run: FairRun) -> Iterator[Goal]:
    for proposer, value in ((1, b"a"), (3, b"b")):
        run.connected = [proposer, 2]
        yield (
            f"s{proposer} proposes, and it and s2 learn a value while the third server is cut off",
            partial(run.give, proposer, single_decree.Propose(value)),
            partial(run.all_deliver, bool),
        )
        run.world.hold_messages()
        run.restart()


def _make_raft(config: Config) -> World:
    world = RaftWorld("", Random(0), len(SERVERS))
    world.founders, world.config, world.has_rules = SERVERS, config, False
    return world


def _make_paxos(kind: Callable[[str, Random, int], World]) -> World:
    return kind("", Random(0), len(SERVERS))


PLANS: list[tuple[str, Callable[[], World], Callable[[FairRun], Iterator[Goal]]]] = [
    ("raft.", partial(_make_raft, FIGURE_2), _list_raft_goals),
    ("raft.", partial(_make_raft, Config(keep_entries=0, chunk_bytes=2)), _list_raft_goals),
    ("paxos.single_decree.", partial(_make_paxos, SingleDecreeWorld), _list_decree_goals),
    ("paxos.multi.", partial(_make_paxos, MultiPaxosWorld), _list_log_goals),
]
"""The start of a function's path, a world, and the goals to reach in it, one after another."""


def check_progress(function: str, edited: CodeType) -> Failure | None:
    """Return a fair run that misses a goal, or that violates a property on the way."""
    for start, make, list_goals in PLANS:
        if not function.startswith(start):
            continue
        run = FairRun(make())
        events = run.world.events
        try:
            for goal, ask, is_reached in list_goals(run):
                begun = len(events)
                if not run.reach(ask, is_reached):
                    said = (
                        f"From step {begun} on, the goal is: {goal}. It is not reached in "
                        f"{MOST_STEPS:,} timeouts, requests and messages; the first are shown."
                    )
                    return describe_trail(Trail(make, events[: begun + SHOWN_STEPS]), edited, said)
        except Violation as found:
            return describe_trail(shrink(Trail(make, events), found.name), edited)
    return None
