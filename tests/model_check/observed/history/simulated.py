"""Histories of clients that call one object at a time, with a false answer here and there."""

from __future__ import annotations

from dataclasses import dataclass
from random import Random

from ballotproof.model_check.observed.history.objects import SharedObject
from ballotproof.model_check.observed.history.operation import (
    RETURN_NOTHING,
    History,
    Operation,
    Value,
)


@dataclass(slots=True)
class Open:
    """A call that waits; ``result`` is what it got, once it is ``done``."""

    call: Operation
    done: bool = False
    result: Value = None


def simulated(
    random: Random,
    shared: SharedObject,
    clients: int,
    length: int,
    values: int,
    lies: float,
    *,
    texts: bool = False,
) -> History:
    """Of at most so many operations, with so many different values: numbers, or texts, which can be
    appended. One answer in twelve never comes; the client goes on under another name."""
    names = sorted(shared.names if texts else shared.names - {"append"})

    def value() -> Value:
        return str(random.randrange(values)) if texts else random.randrange(values)

    found: list[Operation] = []
    waiting: dict[int, Open] = {}
    state, place, fresh = shared.initial, 0, clients
    idle = list(range(clients))
    while len(found) < length:
        place += 1
        if idle and len(found) + len(waiting) < length and (not waiting or random.random() < 0.4):
            client = idle.pop(random.randrange(len(idle)))
            name = random.choice(names)
            argument = value() if name in RETURN_NOTHING else None
            if name == "cas":
                argument = (value(), value())
            waiting[client] = Open(Operation(client, name, argument, place))
            continue
        client = random.choice([*waiting])
        one, op = waiting[client], waiting[client].call
        if not one.done:
            one.done = True
            head = state[0] if state else None
            one.result = head == op.argument[0] if isinstance(op.argument, tuple) else head
            state = shared.step(state, op)
            if random.random() < 0.6:
                continue
        del waiting[client]
        if random.random() < 1 / 12:
            found.append(op)
            idle.append(fresh)
            fresh += 1
            continue
        result = one.result if op.name in ("read", "dequeue", "cas") else None
        if result is not None and random.random() < lies:
            result = not result if op.name == "cas" else value()
        found.append(Operation(client, op.name, op.argument, op.called, place, result))
        idle.append(client)
    return History.of([*found, *(one.call for one in waiting.values())])
