"""Find a short random run of a core that breaks its theorem, or else a rule on which that rests.

``prove`` calls this when an obligation stays open. Many bugs need two rare things: a step that
breaks a rule, and later steps that exploit it. So a run that breaks a rule is kept as a *lead*, and
most further runs continue a lead. A failing run is shrunk by delta debugging.

**Source** C. Jegourel et al., "Importance Splitting for Statistical Model Checking Rare Properties"
(CAV 2013).
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from itertools import count
from random import Random
from types import FrameType
from typing import Any, NamedTuple

from ....impl.core import Receive
from ....impl.host.simulator.minimise import minimise
from .random_runs import RESTART, Event, Violation, World, show

__all__ = ["RULE", "Run", "search"]

RULE = "rule"
"""What a run has violated if it breaks a rule, but not the theorem."""
DISPATCHERS = ("step", "handle_input", "handle_message", "handle_timer")
MOST_SERVERS = 5
SHRINKING_TRIES, TRIES_FOR_A_LEAD = 600, 100
SHORT, MOST_SHRUNK, FURTHER_STEPS = 14, 4, 30_000
"""Unless a failing run is this short, a few more are looked for, among fewer servers."""
CONTINUED, FURTHER_ROUNDS = 0.8, (2, 4, 8)
"""The share of runs that continue a lead, and their possible lengths."""
SHRUNK_LEADS = (0, 1, 3, 7, 15, 31)
"""Which of the similar leads are shrunk. The others keep events that an exploit may need."""


class Step(NamedTuple):
    """``returns`` has the file and line at which each function of the core returned or raised."""

    server: str
    handler: str
    given: str
    change: str
    returns: dict[str, tuple[str, int]]


class Run(NamedTuple):
    """A run in the cluster ``setting``, after which the property ``violated`` is false."""

    violated: str
    reason: str
    setting: str
    steps: list[Step]
    raised_at: tuple[str, int] | None


class Trail(NamedTuple):
    """Events, and what makes the world in which they happen."""

    make: Callable[[], World]
    events: list[Event]


def _length(trail: Trail) -> int:
    return len(trail.events)


def search(kind: Callable[[str, Random, int], World], focus: str, steps: int) -> Run | None:
    """Describe the run that :func:`find_trail` finds."""
    trail = find_trail(kind, focus, steps)
    return None if trail is None else _describe_run(trail.make(), trail.events)


def find_trail(kind: Callable[[str, Random, int], World], focus: str, steps: int) -> Trail | None:
    """Try runs of about this many steps in all, and return a short one that fails.

    ``kind`` makes a world from ``focus``, which has the names of the open obligations, a source of
    randomness, and the most servers. The result is the same each time.
    """
    best: Trail | None = None
    leads, chance = Leads(), Random(0)
    most, tries = MOST_SERVERS, 0
    for seed in count():
        if steps <= 0 or tries == MOST_SHRUNK or (best and _length(best) <= SHORT):
            break
        lead = leads.draw(chance) if chance.random() < CONTINUED else None
        make, events = lead or (partial(_make_world, kind, focus, seed, most), [])
        world = make()
        try:
            world.replay(events)
            world.run(chance, chance.choice(FURTHER_ROUNDS if lead else world.rounds))
        except Violation as found:
            failing = shrink(Trail(make, world.events), found.name)
            steps = steps if best else FURTHER_STEPS
            best = min(best or failing, failing, key=_length)
            most, tries, leads = max(3, min(most, len(world.nodes) - 1)), tries + 1, Leads()
        else:
            if max(world.broken.values(), default=0) > len(events):
                steps -= leads.add(make, world)
        steps -= len(world.events) + 1
    if best is None and leads.similar:
        best = shrink(min((x for each in leads.similar.values() for x in each), key=_length), RULE)
    return best


def _make_world(
    kind: Callable[[str, Random, int], World], focus: str, seed: int, most: int
) -> World:
    return kind(focus, Random(seed), most)


class Leads:
    """Runs whose last event breaks a rule, by all the broken rules and the number of servers."""

    def __init__(self) -> None:
        self.similar: dict[tuple[frozenset[str], int], list[Trail]] = {}

    def draw(self, chance: Random) -> Trail | None:
        """Prefer a lead that breaks many rules, and a short one."""
        if not self.similar:
            return None
        weights = [3 ** len(rules) for rules, _ in self.similar]
        (similar,) = chance.choices(list(self.similar.values()), weights)
        return min(chance.choices(similar, k=2), key=_length)

    def add(self, make: Callable[[], World], world: World) -> int:
        """Keep the world's run, and return the steps that shrinking it has taken."""
        rules, events = frozenset(world.broken), world.events[: max(world.broken.values())]
        steps = 0

        def breaks(some: Sequence[Event]) -> bool:
            nonlocal events, steps
            again, failure = _replay(make, some)
            steps += len(again.events)
            if is_lead := failure is None and rules <= again.broken.keys():
                events = again.events
            return is_lead

        similar = self.similar.setdefault((rules, len(world.nodes)), [])
        if len(similar) in SHRUNK_LEADS:
            minimise(events, breaks, TRIES_FOR_A_LEAD)
        similar.append(Trail(make, events))
        return steps


def _replay(make: Callable[[], World], events: Sequence[Event]) -> tuple[World, str | None]:
    """Return the world after the events, and the property that they violate."""
    world = make()
    try:
        world.replay(events)
    except Violation as found:
        return world, found.name
    return world, None


def shrink(trail: Trail, name: str) -> Trail:
    """Remove events as long as the run violates the named property."""
    shortest = trail.events

    def fails(some: Sequence[Event]) -> bool:
        nonlocal shortest
        world, failure = _replay(trail.make, some)
        if is_same := name == (failure or (world.broken and RULE)):
            events = world.events if failure else world.events[: min(world.broken.values())]
            shortest = min(events, shortest, key=len)
        return is_same

    before = len(shortest) + 1
    while len(shortest) < before:
        before = len(shortest)
        minimise(shortest, fails, SHRINKING_TRIES)
        for candidate in _without_two_events(shortest) if len(shortest) == before <= 40 else ():
            if fails(candidate):
                break
    return Trail(trail.make, shortest)


def _without_two_events(events: list[Event]) -> Iterator[list[Event]]:
    """Removing one election can need another to go too, or the terms no longer fit."""
    for i in range(len(events)):
        for j in range(i + 1, len(events)):
            yield events[:i] + events[i + 1 : j] + events[j + 1 :]


def _describe_run(world: World, events: list[Event]) -> Run:
    steps: list[Step] = []
    try:
        world.start()
        for a, what in events:
            before, returns = world.summarise(a), dict[str, tuple[str, int]]()
            calls: list[str] = []
            profiler = sys.getprofile()
            sys.setprofile(partial(_note_call, calls, returns))
            try:
                world.give(a, what)
            finally:
                sys.setprofile(profiler)
                handler = next((x for x in calls if x not in DISPATCHERS), "step")
                change = world.describe_change(before, world.summarise(a))
                steps.append(Step(f"s{a}", handler, _describe_input(world.given), change, returns))
    except Violation as found:
        return Run(found.name, found.text, world.describe_setting(), steps, found.raised_at)
    if world.broken:
        return Run(RULE, next(iter(world.broken)), world.describe_setting(), steps, None)
    raise AssertionError("the core is not deterministic: a run that failed does not fail again")


def _note_call(
    calls: list[str], returns: dict[str, tuple[str, int]], frame: FrameType, event: str, _: Any
) -> None:
    code, module = frame.f_code, frame.f_globals.get("__name__", "")
    if module.startswith(("ballotproof.impl.raft", "ballotproof.impl.paxos")):
        if event == "call" and "." not in code.co_qualname:
            calls.append(code.co_name)
        elif event == "return":
            returns[code.co_name] = code.co_filename, frame.f_lineno


def _describe_input(given: Any) -> str:
    if given is RESTART:
        return "restarts"
    if type(given) is Receive:
        return f"gets {show(given.message)} from s{given.sender}"
    return f"gets {show(given)}"
