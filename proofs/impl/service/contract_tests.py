"""Compare ``sessions.py``, as the hosts import it, with the instance that is proved.

The hosts' state machines change their state in place, so this also tests that the machine is
called only when its result is kept.
"""

from __future__ import annotations

from random import Random
from typing import Any, get_args

from ....impl.raft import sessions as real
from ..side_by_side import Abstraction, require_same, seeds
from .instance import sessions

__all__ = ["CONTRACT_TESTS"]


def draw_operation(chance: Random, table: real.Sessions, index: int) -> real.Operation:
    name = chance.choice([*(x.name for x in table.open[-3:]), chance.randint(-1, index)])
    first = chance.choice((0, 0, 0, index // 8, 1 << 33))
    sequence, answered = (first + chance.randint(0, n) for n in (6, 2))
    perform = real.Perform(name, sequence, answered, chance.randbytes(chance.choice((0, 1, 300))))
    return chance.choices((perform, real.Open(), real.Close(name)), (12, 3, 1))[0]


def same_outcomes(chance: Random) -> None:
    """Each operation and each table passes through its encoding."""
    assert get_args(real.Operation) == (real.Open, real.Perform, real.Close), "one has no action"
    abstract = Abstraction(vars(sessions), {bytes: lambda x: x})
    is_large = chance.random() < 0.01
    table = real.Sessions() if is_large else real.Sessions(chance.choice((1, 2, 5)))
    for name in range(1, table.most * is_large):
        table = table.opened(name)
    ran: list[bytes] = []

    def machine(state: list[bytes], command: bytes) -> tuple[list[bytes], bytes]:
        state.append(command)
        return state, respond(len(state), command)

    for index in range(len(table.open) + 1, len(table.open) + 40):
        operation, count = draw_operation(chance, table, index), len(ran)
        command = getattr(operation, "command", b"")
        function: Any = {(count, command): (count + 1, respond(count + 1, command))}
        before = table
        decoded = real.decode(real.encode(operation))
        table, ran, outcome = real.apply(table, ran, index, decoded, machine)
        assert real.restored(real.saved(table)) == table, "the table is not restored"
        if not is_large:  # the contract of `bisect_left` takes quadratic time
            expected = sessions.apply(abstract(before), count, index, abstract(operation), function)
            require_same(expected, abstract((table, len(ran), outcome)), "the result", operation)


@seeds(50)
def forgets_in_order(chance: Random) -> None:
    """The service may close any session, and keeps all responses. The code closes the least
    recently used one, and keeps no acknowledged response."""
    table = real.Sessions(chance.choice((1, 2, 5)))
    recent: list[int] = []
    for index in range(1, 30):
        operation = draw_operation(chance, table, index)
        table = real.apply(table, None, index, operation, lambda x, _: (x, b""))[0]
        if isinstance(operation, real.Open):
            recent = [*recent, index][-table.most :]
        elif operation.session in recent:
            recent.remove(operation.session)
            recent += [operation.session] if isinstance(operation, real.Perform) else []
        assert sorted(recent) == [x.name for x in table.open], "another session is closed"
        assert all(n >= x.answered for x in table.open for n, _ in x.responses)


def respond(count: int, command: bytes) -> bytes:
    return command and b"%d %b" % (count, command)


CONTRACT_TESTS = (same_outcomes, forgets_in_order)
