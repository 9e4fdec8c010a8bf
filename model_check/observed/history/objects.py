"""Sequential specifications of the shared objects: register, key-value store and queue."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .heuristics import rank_queue_operations, rank_register_operations
from .operation import Operation, Value
from .values import values_equal

__all__ = [
    "KEY_VALUE",
    "OBJECTS",
    "QUEUE",
    "REGISTER",
    "SharedObject",
    "UnknownOperation",
    "step_register",
]


class UnknownOperation(ValueError):
    """The object has no operation of this name, or the operation's argument is invalid."""


@dataclass(frozen=True, slots=True)
class SharedObject:
    """The sequential specification of a shared object.

    ``names`` are its operations. ``step(state, operation)`` returns the next state, or ``None`` if
    the operation cannot have had its response in this state; a state is therefore never ``None``. A
    pending operation matches any response.

    ``passive(operation)`` says whether a completed operation is read-only: it changes no state in
    which it can have had its response.

    ``by_key`` says that keys are independent, so that each can be checked separately:
    linearizability is local (Herlihy and Wing 1990, section 3.1).

    ``guess`` ranks operations for the search (:mod:`.heuristics`). ``outgrown(state, operation)``
    says that no appending to this state (:data:`.operation.APPENDING`) can give one in which the
    operation has its response.
    """

    name: str
    names: frozenset[str]
    initial: Any
    step: Callable[[Any, Operation], Any]
    passive: Callable[[Operation], bool]
    by_key: bool = False
    guess: Callable[[Sequence[Operation], Sequence[int]], list[int]] | None = None
    outgrown: Callable[[Any, Operation], bool] | None = None

    def check(self, op: Operation) -> None:
        """Check that the object has this operation. **Errors** UnknownOperation."""
        if op.name not in self.names:
            known = ", ".join(sorted(self.names))
            raise UnknownOperation(f"a {self.name} has no operation {op.name}; it has {known}")
        if op.name == "cas" and not (isinstance(op.argument, tuple) and len(op.argument) == 2):
            raise UnknownOperation(
                "the argument of cas must be a pair: the expected and the new value"
            )
        if op.name == "append" and not isinstance(op.argument, str):
            raise UnknownOperation("the argument of append must be a string")
        if op.name == "cas" and not op.pending and not isinstance(op.result, bool):
            raise UnknownOperation("the answer of cas is true or false")


def step_register(state: tuple[Value], op: Operation) -> tuple[Value] | None:
    """Apply an operation to a register. The state is the value in a tuple, since it may be None."""
    match op.name:
        case "read":
            return state if op.pending or values_equal(op.result, state[0]) else None
        case "write":
            return (op.argument,)
        case "append":
            before = "" if state[0] is None else state[0]
            return (f"{before}{op.argument}",) if isinstance(before, str) else None
        case _:
            assert isinstance(op.argument, tuple)
            expected, new = op.argument
            done = values_equal(state[0], expected)
            if not op.pending and op.result is not done:
                return None
            return (new,) if done else state


def _register_cannot_reach(state: tuple[Value], op: Operation) -> bool:
    """Return whether no appends can lead to the string read, which must start with the state."""
    if op.name != "read" or state[0] is None:
        return False
    return not (
        isinstance(state[0], str) and isinstance(op.result, str) and op.result.startswith(state[0])
    )


def _is_register_read_only(op: Operation) -> bool:
    return op.name == "read" or (op.name == "cas" and op.result is False)


def _step_queue(state: tuple[Value, ...], op: Operation) -> tuple[Value, ...] | None:
    if op.name == "enqueue":
        return (*state, op.argument)
    head = state[0] if state else None
    return state[1:] if op.pending or values_equal(op.result, head) else None


def _queue_cannot_reach(state: tuple[Value, ...], op: Operation) -> bool:
    """Return whether the head differs from the value dequeued; no enqueue can change that."""
    return bool(state) and not values_equal(op.result, state[0])


def _is_queue_read_only(op: Operation) -> bool:
    return op.name == "dequeue" and op.result is None


_METHODS = frozenset({"read", "write", "append", "cas"})


REGISTER = SharedObject(
    "register",
    _METHODS,
    (None,),
    step_register,
    _is_register_read_only,
    guess=rank_register_operations,
    outgrown=_register_cannot_reach,
)
"""One value, with ``read``, ``write(v)``, ``append(text)`` and ``cas((expected, new))``, which
returns whether it wrote."""

KEY_VALUE = SharedObject(
    "key-value store",
    _METHODS,
    (None,),
    step_register,
    _is_register_read_only,
    by_key=True,
    guess=rank_register_operations,
    outgrown=_register_cannot_reach,
)
"""A register for each key."""


QUEUE = SharedObject(
    "queue",
    frozenset({"enqueue", "dequeue"}),
    (),
    _step_queue,
    _is_queue_read_only,
    by_key=True,
    guess=rank_queue_operations,
    outgrown=_queue_cannot_reach,
)
"""A FIFO queue, with ``enqueue(v)`` and ``dequeue``, which returns None if the queue is empty. With
keys, there is one queue per key."""

OBJECTS: Mapping[str, SharedObject] = {"register": REGISTER, "kv": KEY_VALUE, "queue": QUEUE}
"""The objects by their names on the command line."""
