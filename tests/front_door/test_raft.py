"""A node of Raft tells what to do, in order."""

from __future__ import annotations

import pytest

from ballotproof.raft import (
    Accepted,
    Compact,
    Deliver,
    Message,
    Node,
    Persist,
    Read,
    ReadReady,
    Record,
    Rejected,
    Role,
    Send,
    SetTimer,
    Timer,
)


def test_three_nodes_agree_and_start_again() -> None:
    nodes = {me: Node(me, voters=(1, 2, 3)) for me in (1, 2, 3)}
    disks: dict[int, list[Record]] = {1: [], 2: [], 3: []}
    applied: dict[int, list[object]] = {1: [], 2: [], 3: []}
    wires: list[tuple[int, int, Message]] = []

    def carry_out(me: int, effects: object) -> None:
        for effect in effects:  # type: ignore[attr-defined]
            match effect:
                case Persist(record):
                    disks[me].append(record)
                case Send(to, message):
                    wires.append((me, to, message))
                case Deliver(value):
                    applied[me].append(value)
                case _:
                    pass

    def run() -> None:
        while wires:
            sender, to, message = wires.pop(0)
            carry_out(to, nodes[to].receive(sender, message))

    for me in (1, 2, 3, 1):
        carry_out(me, nodes[me].timeout(Timer.ELECTION))
    run()
    assert nodes[1].leads
    assert nodes[2].leader == 1
    carry_out(1, nodes[1].propose(b"x = 1"))
    run()
    commands = [
        [getattr(getattr(v, "entry", None), "payload", None) for v in applied[n]] for n in applied
    ]
    assert all(b"x = 1" in found for found in commands)
    assert Accepted(2, 1) in applied[1]
    carry_out(1, nodes[1].give(Read(7)))
    run()
    assert ReadReady(7, 2) in applied[1]

    again = Node(2, voters=(1, 2, 3), saved=disks[2])
    assert again.state.log == nodes[2].state.log
    assert (again.state.term, again.state.role) == (1, Role.FOLLOWER)


def test_the_first_effects_are_not_lost() -> None:
    """Whoever forgets to start a node gets its first timer with the next answer."""
    (timer,) = Node(1, voters=(1, 2)).start()
    assert isinstance(timer, SetTimer)
    node = Node(1, voters=(1, 2))
    assert node.propose(b"")[0] == timer
    assert timer not in node.propose(b"")
    (refused,) = node.propose(b"")
    assert isinstance(refused, Deliver)
    assert isinstance(refused.value, Rejected)


def test_a_command_or_snapshot_that_is_not_bytes_is_refused_at_once() -> None:
    node = Node(1, voters=(1,))
    before = node.state
    with pytest.raises(TypeError, match="Propose takes bytes, not str"):
        node.propose("x = 1")  # type: ignore[arg-type]
    with pytest.raises(TypeError, match="Compact takes bytes, not NoneType"):
        node.give(Compact(1, None))  # type: ignore[arg-type]
    assert node.state is before
