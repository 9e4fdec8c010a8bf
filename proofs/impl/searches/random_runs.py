"""Random runs of a core as the hosts import it, in which :mod:`.run_search` looks for a failure.

A run consists of *rounds*: some servers are cut off, one of the others gets an input, and their
messages arrive until something notable happens. That reaches in a few rounds what random deliveries
seldom do. Each run draws its own features and weights.

**Source** C. Dragoi et al., "Testing Consensus Implementations Using Communication Closure" (OOPSLA
2020); A. Groce et al., "Swarm Testing" (ISSTA 2012).
"""

from __future__ import annotations

import dataclasses
import traceback
from abc import abstractmethod
from collections.abc import Iterable, Sequence
from enum import Enum
from random import Random
from typing import Any, NamedTuple

from msgspec import Struct, structs

from ....impl.core import Receive
from ....impl.testing.world import UntimedWorld

__all__ = ["MOST_CHANGES", "RESTART", "Event", "Violation", "World", "show"]

RESTART = "restart"
MOST_CHANGES, MOST_DELIVERIES = 20, 30
"""The limits of a round, and of the messages between two changes: a broken core may never rest."""
MISREAD = AttributeError, LookupError, TypeError, ValueError
"""The rules may fail to read an edited core. That is no fault of the core, and ends their use."""


class Event(NamedTuple):
    """What happens to a server: an input, or whatever its world turns into one."""

    node: int
    what: Any


class Violation(Exception):
    def __init__(self, name: str, text: str, raised_at: tuple[str, int] | None = None) -> None:
        super().__init__(text)
        self.name, self.text, self.raised_at = name, text, raised_at


class World(UntimedWorld):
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
        self.effects: dict[int, Sequence[Any]] = {}
        """Those of each server's latest step."""
        self.has_rules = True
        self.broken: dict[str, int] = {}
        """The rules that the run has broken, each with the number of events until then."""

    def start(self) -> None:
        for a in self.nodes:
            self.disks[a] = self.empty_disk()
            self.carry_out(a, *self.recover(a))

    @abstractmethod
    def empty_disk(self) -> Any: ...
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

    def check(self, before: Any, after: Any) -> None:
        """Check a step. ``before`` is None for a start."""

    def list_broken_rules(self, before: Any, after: Any, effects: Sequence[Any]) -> Iterable[str]:
        """State the rules that a step breaks. The theorem rests on them, but may still hold."""
        return ()

    def draw_weights(self, chance: Random) -> None:
        """Choose how often each kind of round occurs from now on."""

    def exploit(self, chance: Random) -> None:
        """After a round, take the steps that would turn a doubtful state into a violation."""

    def _transmit(self, a: int, to: int, message: Any) -> None:
        if to in self.nodes:
            self.sent.setdefault((a, to, type(message)), []).append(message)
            self.flying.append(Event(to, Receive(a, message)))

    def _note_late_record(self, a: int) -> None:
        raise Violation("record_first", f"an effect of s{a} precedes its record")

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
        self.servers[a], self.effects[a] = after, effects
        self.perform(a, effects)
        self.check(before, after)
        try:
            for rule in self.list_broken_rules(before, after, effects) if self.has_rules else ():
                self.broken.setdefault(rule, len(self.events))
        except MISREAD:
            self.has_rules = False

    def run(self, chance: Random, rounds: int) -> None:
        """Go on from the present state. **Errors** Violation."""
        self.draw_weights(chance)
        stops, late = chance.choice((0.1, 0.3, 0.6)), chance.choice((0.0, 0.2, 0.5))
        faults, group = chance.choice((0.0, 0.0, 0.1)), list(self.nodes)
        slow, overlaps = chance.choice((0.0, 0.0, 0.2, 0.5)), chance.choice((0.0, 0.0, 0.3))
        heals = chance.choice((0.0, 0.1, 0.3))
        for i in range(rounds):
            if chance.random() < 0.6:
                group = self.draw_group(chance)
            if self.held and chance.random() < (heals if i else 0.3):
                self.flying += [x for x in self.held[-chance.choice((10, 40)) :] if x.node in group]
            else:
                self.begin_round(chance, group)
            for _ in range(MOST_CHANGES):
                if self.held and chance.random() < late:
                    self.release_held(chance)
                unheard = chance.choice(group) if group and chance.random() < slow else None
                if not self.deliver_until_change(chance, group, faults, unheard):
                    break
                if chance.random() < stops:
                    if chance.random() < 0.6:
                        break
                    group = self.draw_group(chance)
            if chance.random() >= overlaps:
                self.hold_messages()
            self.exploit(chance)

    def replay(self, events: Sequence[Event]) -> None:
        """Start, take those events that are possible, and hold back the other messages.
        **Errors** Violation."""
        self.start()
        for event in events:
            if (possible := self.resolve(event)) is not None:
                self.give(*possible)
        self.flying[:] = [x for x in self.flying if x not in self.events]
        self.hold_messages()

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

    def deliver_until_change(
        self, chance: Random, group: list[int], faults: float = 0.0, unheard: int | None = None
    ) -> bool:
        """Deliver the messages within a group, and hold back the others and those from ``unheard``.
        Return whether that has stopped because a server has changed notably."""
        flying = self.flying
        for _ in range(MOST_DELIVERIES):
            if not flying:
                break
            is_faulty = faults and chance.random() < faults
            a, given = event = flying.pop(chance.randrange(len(flying)) if is_faulty else 0)
            if is_faulty or a not in group or given.sender not in group or given.sender == unheard:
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
