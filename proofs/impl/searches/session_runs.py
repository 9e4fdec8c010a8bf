"""Random logs of operations for ``impl/raft/sessions.py``, compared with the sequential service."""

from __future__ import annotations

from collections.abc import Sequence
from random import Random
from typing import Any

from ....impl.raft import sessions
from .random_runs import Violation, World, show

__all__ = ["SessionWorld"]


class SessionWorld(World):
    """One state machine, which counts its commands and responds with the count."""

    nodes, rounds = (1,), (10, 40)

    def __init__(self, focus: str, chance: Random, most: int) -> None:
        super().__init__()
        self.capacity, self.index = chance.choice((1, 2, 3, 1024)), 0
        self.outcome: Any = None
        self.count = 0
        self.answered: dict[int, int] = {}
        self.responses: dict[tuple[int, int], bytes] = {}

    def empty_disk(self) -> None:
        return None

    def written(self, disk: Any, record: Any) -> None:
        return None

    def recover(self, a: int) -> tuple[Any, Sequence[Any]]:
        return (sessions.Sessions(self.capacity), 0), ()

    def deliver(self, a: int, value: Any) -> None:
        pass

    def step(self, a: int, what: Any) -> tuple[Any, Sequence[Any]]:
        """An event has its index, so that a session keeps its name when others are removed."""
        self.index, self.given = what
        table, state = self.servers[a]
        table, state, self.outcome = sessions.apply(table, state, self.index, self.given, _count)
        if (expected := self.expect(self.given, table)) != self.outcome:
            raise Violation("service", f"the outcome is {show(self.outcome)}, not {show(expected)}")
        if state != self.count:
            raise Violation("service", f"{state} commands have run, not {self.count}")
        return (table, state), ()

    def expect(self, operation: sessions.Operation, table: sessions.Sessions) -> sessions.Outcome:
        """Take a step of the service. ``table`` only says which session an Open has evicted."""
        answered = self.answered
        match operation:
            case sessions.Open():
                kept = {x.name for x in table.open}
                answered.pop(min(answered.keys() - kept, default=0), None)
                answered[self.index] = 1
                return sessions.Opened(self.index)
            case sessions.Perform(session, n, acknowledged) if session in answered:
                answered[session] = max(answered[session], acknowledged)
                if n < answered[session]:
                    return sessions.Known()
                if not (is_repeated := (session, n) in self.responses):
                    self.count, self.responses[session, n] = _count(self.count, b"")
                return sessions.Answered(self.responses[session, n], is_repeated)
            case sessions.Close(session):
                answered.pop(session, None)
            case _:
                pass
        return sessions.Closed()

    def begin_round(self, chance: Random, group: list[int]) -> None:
        opened = [i for _, (i, x) in self.events if isinstance(x, sessions.Open)]
        session = chance.choice([*opened[-4:] * 5, self.index])
        perform = sessions.Perform(session, chance.randint(1, 4), chance.randint(1, 3), b"add")
        operations = sessions.Open(), sessions.Close(session), perform
        self.give(1, (self.index + 1, chance.choices(operations, (2, 1, 10))[0]))

    def summarise(self, a: int) -> tuple[Any, ...]:
        return self.index, self.outcome

    def describe_change(self, before: tuple[Any, ...], after: tuple[Any, ...]) -> str:
        return f"as entry {after[0]}" + f": {show(after[1])}" * (after[1] is not before[1])

    def describe_setting(self) -> str:
        return f"a table of at most {self.capacity} sessions"


def _count(state: int, _: bytes) -> tuple[int, bytes]:
    return state + 1, b"%d" % (state + 1)
