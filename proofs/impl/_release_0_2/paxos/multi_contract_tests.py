"""Compare the Multi-Paxos code that the proof does not read with its contracts."""

from __future__ import annotations

from random import Random
from typing import Any

from .....impl.core import Deliver, Receive, Send, SetTimer, TimerExpired
from .....impl.paxos.multi import messages, step
from .....impl.paxos.multi import server as core

__all__ = ["CONTRACT_TESTS"]


def tables(chance: Random) -> None:
    values = {chance.randrange(200): chance.randrange(3) for _ in range(chance.randrange(80))}
    assert dict(messages.by_slot(values)) == values
    assert messages.by_slot(values) == messages.by_slot(dict(reversed(values.items())))


def assert_delivered_in_order(executed: int, after: core.Server, effects: core.Effects) -> None:
    for x in (e.value for e in effects if isinstance(e, Deliver)):
        if isinstance(x, core.SnapshotInstalled):
            assert x.snapshot.through > executed
            executed = x.snapshot.through
        elif isinstance(x, core.SlotChosen):
            assert x.slot == executed + 1
            executed = x.slot
    assert executed == after.last_executed_slot


def stages(chance: Random) -> None:
    """``step`` does what its two stages do and delivers in order, in a run of three servers."""
    options, disk = core.Options(window=chance.randint(1, 3)), core.initial_durable_state((0, 1))
    servers = [core.recover(a, disk, options)[0] for a in range(3)]
    network: list[tuple[int, core.Input]] = [(0, TimerExpired(core.Timer.ELECTION))]
    marker = SetTimer(core.Timer.HEARTBEAT, 0, 0)
    for _ in range(80):
        a = chance.choice((0, 0, 1, 2))
        inputs: list[core.Input] = [
            core.Propose(b"x"),
            core.ChangeMembership(tuple(chance.sample(range(3), 2))),
            core.Compact(servers[a].last_executed_slot, b"x"),
            TimerExpired(chance.choice(list(core.Timer))),
        ]
        given = chance.choice(inputs)
        if network and chance.random() < 0.8:
            a, given = network.pop(chance.randrange(len(network)))
        before = servers[a]
        servers[a], effects = step.step(before, given)
        handled, own = step.handle_input(before, given)
        finish_step: Any = step.finish_step  # in the form of 0.2.0
        after, around = finish_step(before, handled, (marker,))
        assert after == servers[a]
        assert effects == tuple(x for e in around for x in (own if e is marker else (e,)))
        assert_delivered_in_order(before.last_executed_slot, after, effects)
        network += [(e.to, Receive(a, e.message)) for e in effects if isinstance(e, Send)]
    for s in servers:
        assert_delivered_in_order(0, *core.recover(s.me, s.durable, options))


CONTRACT_TESTS = (tables, stages)
