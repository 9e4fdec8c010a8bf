"""Search a core as the hosts import it for a short run that breaks its theorem.

``prove`` calls this when an obligation stays open. A run consists of *rounds*: some servers are cut
off, one of the others gets an input, and their messages arrive until something notable happens.
That reaches in a few rounds what random deliveries seldom do. Each run draws its own features and
weights, and a failing one is shrunk by delta debugging.

**Source** C. Dragoi et al., "Testing Consensus Implementations Using Communication Closure" (OOPSLA
2020); A. Groce et al., "Swarm Testing" (ISSTA 2012).
"""

from __future__ import annotations

import dataclasses
import sys
import traceback
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Sequence
from enum import Enum
from functools import partial
from itertools import count
from random import Random
from types import FrameType
from typing import Any, NamedTuple

from msgspec import Struct, structs

from ....impl.core import Deliver, Persist, Receive, Send, SetTimer
from ....impl.host.simulator.minimise import minimise

__all__ = ["MOST_CHANGES", "RESTART", "Run", "Violation", "World", "search", "show"]

RESTART = "restart"
DISPATCHERS = ("step", "handle_input", "handle_message", "handle_timer")
MOST_SERVERS = 5
MOST_CHANGES, MOST_DELIVERIES = 20, 30
"""The limits of a round, and of the messages between two changes: a broken core may never rest."""
SHRINKING_TRIES = 600
SHORT, MOST_SHRUNK, FURTHER_STEPS = 14, 4, 30_000
"""Unless a failing run is this short, a few more are looked for, among fewer servers."""


class Event(NamedTuple):
    """What happens to a server: an input, or whatever its world turns into one."""

    node: int
    what: Any


class Violation(Exception):
    def __init__(self, name: str, text: str, raised_at: tuple[str, int] | None = None) -> None:
        super().__init__(text)
        self.name, self.text, self.raised_at = name, text, raised_at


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


class World(ABC):
    """Servers numbered from 1, their disks, and a network that keeps every message.

    A subclass draws its settings in its constructor, and checks the theorem in its hooks.
    """

    nodes: tuple[int, ...]
    rounds: tuple[int, ...] = (6, 15, 30)
    """The possible lengths of a run."""

    def __init__(self) -> None:
        self.servers: dict[int, Any] = {}
        self.disks: dict[int, Any] = {}
        self.sent: dict[tuple[int, int, type], list[Any]] = {}
        self.flying: list[Event] = []
        self.held: list[Event] = []
        self.events: list[Event] = []
        self.given: Any = None

    def start(self) -> None:
        for a in self.nodes:
            self.disks[a] = self.empty_disk()
            self.carry_out(a, *self.recover(a))

    @abstractmethod
    def empty_disk(self) -> Any: ...
    @abstractmethod
    def written(self, disk: Any, record: Any) -> Any: ...
    @abstractmethod
    def recover(self, a: int) -> tuple[Any, Sequence[Any]]: ...
    @abstractmethod
    def step(self, a: int, what: Any) -> tuple[Any, Sequence[Any]]:
        """Pass an event to the core. ``given`` is its input, unless this sets another."""

    @abstractmethod
    def deliver(self, a: int, value: Any) -> None: ...
    @abstractmethod
    def begin_round(self, chance: Random, group: list[int]) -> None:
        """Give inputs to some of the servers that can reach each other. It may change the group."""

    @abstractmethod
    def summarise(self, a: int) -> tuple[Any, ...]:
        """Return what is notable about a server. A round may end when it changes."""

    @abstractmethod
    def describe_change(self, before: tuple[Any, ...], after: tuple[Any, ...]) -> str: ...
    @abstractmethod
    def describe_setting(self) -> str: ...

    def check(self, before: Any, after: Any) -> None:  # noqa: B027 - an optional hook
        """Check a step. ``before`` is None for a start."""

    def exploit(self, chance: Random) -> None:  # noqa: B027 - an optional hook
        """After a round, take the steps that would turn a doubtful state into a violation."""

    def set_timer(self, a: int, timer: SetTimer[Any]) -> None:  # noqa: B027 - an optional hook
        """Note a timer. By default any timer may fire at any time."""

    def give(self, a: int, what: Any) -> None:
        """**Errors** Violation."""
        self.events.append(Event(a, what))
        self.given, before = what, self.servers[a]
        try:
            after, effects = self.recover(a) if what is RESTART else self.step(a, what)
            self.carry_out(a, after, effects, None if what is RESTART else before)
        except (Violation, TimeoutError):
            raise
        except Exception as error:
            at = traceback.extract_tb(error.__traceback__)[-1]
            said = f"{at.name} raises {type(error).__name__}: {error}".removesuffix(": ")
            raise Violation("no_errors", said, (at.filename, at.lineno or 1)) from None

    def carry_out(self, a: int, after: Any, effects: Sequence[Any], before: Any = None) -> None:
        self.servers[a] = after
        for e in effects:
            if type(e) is Send:
                if e.to in self.nodes:
                    self.sent.setdefault((a, e.to, type(e.message)), []).append(e.message)
                    self.flying.append(Event(e.to, Receive(a, e.message)))
            elif type(e) is Persist:
                if e is not effects[0]:
                    raise Violation("record_first", f"an effect of s{a} precedes its record")
                self.disks[a] = self.written(self.disks[a], e.record)
            elif type(e) is Deliver:
                self.deliver(a, e.value)
            else:
                self.set_timer(a, e)
        self.check(before, after)

    def run(self, chance: Random) -> None:
        """**Errors** Violation."""
        self.start()
        stops, late = chance.choice((0.1, 0.3, 0.6)), chance.choice((0.0, 0.2, 0.5))
        faults, group = chance.choice((0.0, 0.0, 0.1)), list(self.nodes)
        for _ in range(chance.choice(self.rounds)):
            if chance.random() < 0.6:
                group = self.draw_group(chance)
            self.begin_round(chance, group)
            for _ in range(MOST_CHANGES):
                if self.held and chance.random() < late:
                    self.release_held(chance)
                if not self.deliver_until_change(chance, group, faults):
                    break
                if chance.random() < stops:
                    if chance.random() < 0.6:
                        break
                    group = self.draw_group(chance)
            self.hold_messages()
            self.exploit(chance)

    def draw_group(self, chance: Random) -> list[int]:
        half = len(self.nodes) // 2
        size = chance.choice((len(self.nodes), half + 1, half + 1, half + 1, half))
        return chance.sample(self.nodes, size)

    def hold_messages(self) -> None:
        self.held += self.flying
        self.flying.clear()

    def release_held(self, chance: Random) -> None:
        """Let old messages arrive, mostly at the server that has just taken a step."""
        is_aimed = self.events and chance.random() < 0.7
        a = self.events[-1].node if is_aimed else chance.choice(self.nodes)
        if old := [x for x in self.held[-80:] if x.node == a]:
            kind = type(chance.choice(old).what.message)
            alike = [x for x in old if type(x.what.message) is kind]
            for x in chance.choice(([chance.choice(old)], alike[-3:], alike[:3])):
                self.give(*x)

    def deliver_until_change(self, chance: Random, group: list[int], faults: float = 0.0) -> bool:
        """Deliver the messages within a group, and hold back the others. Return whether that has
        stopped because a server has changed notably."""
        flying = self.flying
        for _ in range(MOST_DELIVERIES):
            if not flying:
                break
            is_faulty = faults and chance.random() < faults
            a, given = event = flying.pop(chance.randrange(len(flying)) if is_faulty else 0)
            if is_faulty or a not in group or given.sender not in group:
                self.held.append(event)
                if not is_faulty or chance.random() < 0.5:
                    continue
            before = self.summarise(a)
            self.give(a, given)
            if self.summarise(a) != before:
                return True
        return False

    def resolve(self, event: Event) -> Event | None:
        """Return an event that is possible now. A message that was not sent, because an earlier
        event has been removed, is replaced by the last one of its kind."""
        a, what = event
        if type(what) is not Receive:
            return event
        sent = self.sent.get((what.sender, a, type(what.message)))
        if not sent:
            return None
        return event if what.message in sent else Event(a, Receive(what.sender, sent[-1]))


def search(kind: Callable[[str, Random, int], World], focus: str, steps: int) -> Run | None:
    """Try runs of about this many steps in all, and return a short one that fails.

    ``kind`` makes a world from ``focus``, which has the names of the open obligations, a source of
    randomness, and the most servers. The result is the same each time.
    """
    best: tuple[Callable[[], World], list[Event]] | None = None
    most, tries = MOST_SERVERS, 0
    for seed in count():
        if steps <= 0 or tries == MOST_SHRUNK or (best and len(best[1]) <= SHORT):
            break
        world = kind(focus, chance := Random(seed), most)
        try:
            world.run(chance)
        except Violation as found:
            make = partial(_make_again, kind, focus, seed, most)
            events = _shrink(make, world.events, found.name)
            if best is None:
                steps = FURTHER_STEPS
            if best is None or len(events) < len(best[1]):
                best = make, events
            most, tries = max(3, min(most, len(world.nodes) - 1)), tries + 1
        steps -= len(world.events) + 1
    return None if best is None else _describe_run(best[0](), best[1])


def _make_again(
    kind: Callable[[str, Random, int], World], focus: str, seed: int, most: int
) -> World:
    return kind(focus, Random(seed), most)


def _shrink(make: Callable[[], World], events: list[Event], name: str) -> list[Event]:
    shortest = events

    def fails(some: Sequence[Event]) -> bool:
        nonlocal shortest
        world = make()
        try:
            world.start()
            for event in some:
                if (possible := world.resolve(event)) is not None:
                    world.give(*possible)
        except Violation as found:
            if found.name == name and len(world.events) <= len(shortest):
                shortest = world.events
            return found.name == name
        return False

    before = len(events) + 1
    while len(shortest) < before:
        before = len(shortest)
        minimise(shortest, fails, SHRINKING_TRIES)
        for candidate in _without_two_events(shortest) if len(shortest) == before <= 40 else ():
            if fails(candidate):
                break
    return shortest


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


def show(x: Any) -> str:
    """Show a value without the fields that have their defaults."""
    if isinstance(x, Struct) or dataclasses.is_dataclass(x):
        fields: Any = structs.fields(x) if isinstance(x, Struct) else dataclasses.fields(x)
        values = [(f.name, getattr(x, f.name)) for f in fields if getattr(x, f.name) != f.default]
        is_short = len(values) == len(fields) <= 2 or len(values) == 1 == len(fields) - 1
        parts = (show(v) if is_short else f"{name}={show(v)}" for name, v in values)
        return f"{type(x).__name__}({', '.join(parts)})"
    if isinstance(x, tuple):
        return f"[{', '.join(map(show, x))}]"
    return x.name if isinstance(x, Enum) else repr(x)
