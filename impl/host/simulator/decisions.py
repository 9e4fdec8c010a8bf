"""Everything about a run that is not planned but left to chance: how long a message takes, whether
it arrives at all or twice, how long a timer runs, which un-synced writes survive a crash and what
they leave on a disk.

Chance is one of three: drawn from a seed, drawn and written down, or read from what was written
down. What is not written there is as usual: each message takes one tick, each timer runs as long as
it may, shorter on servers with lower numbers; and so a run can be made simpler by forgetting.
"""

from __future__ import annotations

from collections.abc import Iterable
from random import Random

from msgspec import Struct

from ...core import NodeId
from .faults import FaultProfile

__all__ = ["Decision", "RandomDecisions", "RecordedDecisions", "ReplayedDecisions"]


class Decision(Struct, frozen=True, tag=True):
    """``kind`` of what was decided, between or at whom (``sender`` is ``to`` where it is about one
    server), the how-manieth of its kind there, and what: for messages the times after which they
    arrive, none if they are lost; for timers a time; for crashes how many un-synced records
    survive, or a number that draws what a disk goes through."""

    kind: str
    sender: NodeId
    to: NodeId
    number: int
    what: tuple[int, ...]


class RandomDecisions:
    """Drawn from a seed."""

    def __init__(self, seed: int, dose: FaultProfile) -> None:
        random = Random(seed)
        self.draw = random.random
        self.loss = dose.loss / 1000
        self.noise = (dose.loss + dose.copies) / 1000
        self.spread = dose.spread

    def choose_message_delays(self, sender: NodeId, to: NodeId) -> tuple[int, ...]:
        """The ticks after which a message arrives, one for each copy."""
        draw = self.draw
        x = draw()
        if x >= self.noise:
            return (1 + int(draw() * self.spread),)
        if x < self.loss:
            return ()
        return (1 + int(draw() * self.spread), 1 + int(draw() * 10 * self.spread))

    def choose_timeout(self, node: NodeId, least: int, most: int) -> int:
        """How long a timer runs."""
        return least if least == most else least + int(self.draw() * (most - least + 1))

    def choose_surviving_records(self, node: NodeId, records: int) -> int:
        """How many of the records that were not synced are there after a crash."""
        return int(self.draw() * (records + 1))

    def choose_crash_seed(self, node: NodeId) -> int:
        """A number from which follows what a disk goes through in a crash."""
        return int(self.draw() * (1 << 32))


class RecordedDecisions(RandomDecisions):
    """Drawn from a seed, and written down in ``decisions``."""

    def __init__(self, seed: int, dose: FaultProfile) -> None:
        super().__init__(seed, dose)
        self.decisions: list[Decision] = []
        self.counts: dict[tuple[str, NodeId, NodeId], int] = {}

    def record(self, kind: str, sender: NodeId, to: NodeId, what: tuple[int, ...]) -> None:
        key = (kind, sender, to)
        number = self.counts[key] = self.counts.get(key, 0) + 1
        self.decisions.append(Decision(kind, sender, to, number, what))

    def choose_message_delays(self, sender: NodeId, to: NodeId) -> tuple[int, ...]:
        found = super().choose_message_delays(sender, to)
        self.record("message", sender, to, found)
        return found

    def choose_timeout(self, node: NodeId, least: int, most: int) -> int:
        found = super().choose_timeout(node, least, most)
        self.record("timer", node, node, (found,))
        return found

    def choose_surviving_records(self, node: NodeId, records: int) -> int:
        found = super().choose_surviving_records(node, records)
        self.record("survivors", node, node, (found,))
        return found

    def choose_crash_seed(self, node: NodeId) -> int:
        found = super().choose_crash_seed(node)
        self.record("disk", node, node, (found,))
        return found


class ReplayedDecisions(RandomDecisions):
    """What was written down, and as usual otherwise."""

    def __init__(self, decisions: Iterable[Decision]) -> None:
        self.known = {(d.kind, d.sender, d.to, d.number): d.what for d in decisions}
        self.counts: dict[tuple[str, NodeId, NodeId], int] = {}

    def next_recorded(self, kind: str, sender: NodeId, to: NodeId) -> tuple[int, ...] | None:
        key = (kind, sender, to)
        number = self.counts[key] = self.counts.get(key, 0) + 1
        return self.known.get((kind, sender, to, number))

    def choose_message_delays(self, sender: NodeId, to: NodeId) -> tuple[int, ...]:
        found = self.next_recorded("message", sender, to)
        return (1,) if found is None else found

    def choose_timeout(self, node: NodeId, least: int, most: int) -> int:
        found = self.next_recorded("timer", node, node)
        return min(most, least + 10 * max(node, 0)) if found is None else found[0]

    def choose_surviving_records(self, node: NodeId, records: int) -> int:
        found = self.next_recorded("survivors", node, node)
        return 0 if found is None else min(found[0], records)

    def choose_crash_seed(self, node: NodeId) -> int:
        found = self.next_recorded("disk", node, node)
        return 0 if found is None else found[0]


Chance = RandomDecisions
"""The earlier name, which programs pass to :class:`~.simulator.Simulator`."""
