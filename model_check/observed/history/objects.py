"""Sequential specifications of the shared objects, and which of them a history uses."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from . import transactions
from .grow_only_set import (
    apply_set_operation,
    elements_if_collection,
    format_set_state,
    precompute_addition_order,
)
from .operation import Operation, Value
from .ordering_heuristics import rank_queue_operations, rank_register_operations
from .values import format_value, values_equal

__all__ = [
    "COUNTER",
    "KEY_VALUE",
    "MUTEX",
    "OBJECTS",
    "QUEUE",
    "REGISTER",
    "SET",
    "TRANSACTIONS",
    "SharedObject",
    "UnknownOperation",
    "apply_register_operation",
    "copy_object_with_initial_value",
    "detect_object_type",
]

Specialised = tuple[list[Operation], Any, Callable[[Any, Operation], Any]]
"""The operations that matter, an initial state and a step function."""


def _describe_state(state: Any, _: Operation) -> str:
    return ", ".join(map(format_value, state if isinstance(state, tuple) else [state])) or "nothing"


class UnknownOperation(ValueError):
    """The object has no operation of this name, or the operation's argument is invalid."""


@dataclass(frozen=True, slots=True)
class SharedObject:
    """The sequential specification of a shared object.

    ``names`` are its operations. ``step(state, operation)`` returns the next state, or ``None`` if
    the operation cannot have had its response in this state; a state is therefore never ``None``. A
    pending operation matches any response. States are hashable, and no step depends on an
    operation's client or position.

    ``passive(operation)`` says whether a completed operation is read-only: it changes no state in
    which it can have had its response.

    ``by_key`` says that keys are independent, so that each can be checked separately:
    linearizability is local (Herlihy and Wing 1990, section 3.1).

    ``guess`` ranks operations for the search (:mod:`.ordering_heuristics`).
    ``outgrown(state, operation)`` says that no appending to this state
    (:data:`.operation.APPENDING`) can give one in which the operation has its response.

    ``specialise(operations, initial)`` may return a cheaper specification under which exactly these
    operations are linearizable if they are under this one. ``describe(state, operation)`` formats
    the state after an operation.
    """

    name: str
    names: frozenset[str]
    initial: Any
    step: Callable[[Any, Operation], Any]
    passive: Callable[[Operation], bool] = lambda _: False
    by_key: bool = False
    guess: Callable[[Sequence[Operation], Sequence[int]], list[int]] | None = None
    outgrown: Callable[[Any, Operation], bool] | None = None
    specialise: Callable[[Sequence[Operation], Any], Specialised | None] | None = None
    describe: Callable[[Any, Operation], str] = _describe_state

    @property
    def is_built_in(self) -> bool:
        return any(self.step is x.step for x in OBJECTS.values())

    def for_operations(self, ops: Iterable[Operation]) -> SharedObject:
        """Return the object with a ``passive`` that is right for these operations: if None is
        enqueued, a dequeue that returns None may have removed it."""
        if self.passive is _is_read_only_queue_operation and any(
            op.name == "enqueue" and op.argument is None for op in ops
        ):
            return replace(self, passive=lambda _: False)
        return self

    def is_pending_read(self, op: Operation) -> bool:
        """Return whether this is a read without a response, which nobody can have noticed."""
        return op.returned is None and op.name == "read" and self.passive(op)

    def check(self, op: Operation) -> None:
        """Check that the object has this operation. **Errors** UnknownOperation."""
        if op.name not in self.names:
            known = ", ".join(sorted(self.names))
            raise UnknownOperation(f"a {self.name} has no operation {op.name}; it has {known}")
        if self.step is apply_register_operation:
            _check_register_operation(op)
        elif (
            self.step is apply_set_operation
            and op.name == "read"
            and elements_if_collection(op.result) is None
        ):
            raise UnknownOperation(f"a read of a set returns a set or a list, unlike {op}")
        elif self.step is _apply_counter_operation and not (op.pending and op.name == "read"):
            number = op.argument if op.name == "add" else op.result
            if type(number) is not int and (op.name, number) != ("read", None):
                raise UnknownOperation(f"a counter adds and returns integers, unlike {op}")


def _check_register_operation(op: Operation) -> None:
    if op.name == "cas" and not (isinstance(op.argument, tuple) and len(op.argument) == 2):
        raise UnknownOperation("the argument of cas must be a pair: the expected and the new value")
    if op.name == "append" and not isinstance(op.argument, str):
        raise UnknownOperation("the argument of append must be a string")
    if op.name == "cas" and not op.pending and not isinstance(op.result, bool):
        raise UnknownOperation("the answer of cas is true or false")


def apply_register_operation(state: tuple[Value], op: Operation) -> tuple[Value] | None:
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


def _is_read_unreachable_by_appends(state: tuple[Value], op: Operation) -> bool:
    """Return whether no appends can lead to the string read, which must start with the state."""
    if op.name != "read" or state[0] is None:
        return False
    return not (
        isinstance(state[0], str) and isinstance(op.result, str) and op.result.startswith(state[0])
    )


def _is_read_only_register_operation(op: Operation) -> bool:
    return op.name == "read" or (op.name == "cas" and op.result is False)


def _apply_queue_operation(state: tuple[Value, ...], op: Operation) -> tuple[Value, ...] | None:
    if op.name == "enqueue":
        return (*state, op.argument)
    head = state[0] if state else None
    return state[1:] if op.pending or values_equal(op.result, head) else None


def _is_dequeue_impossible(state: tuple[Value, ...], op: Operation) -> bool:
    """Return whether the head differs from the value dequeued; no enqueue can change that."""
    return bool(state) and not values_equal(op.result, state[0])


def _is_read_only_queue_operation(op: Operation) -> bool:
    return op.name == "dequeue" and op.result is None


def _apply_mutex_operation(state: tuple[str], op: Operation) -> tuple[str] | None:
    before, after = ("free", "locked") if op.name == "acquire" else ("locked", "free")
    return (after,) if state == (before,) else None


def _apply_counter_operation(state: tuple[int], op: Operation) -> tuple[int] | None:
    if op.name == "add":
        assert isinstance(op.argument, int)
        return (state[0] + op.argument,)
    return state if op.pending or (0 if op.result is None else op.result) == state[0] else None


_METHODS = frozenset({"read", "write", "append", "cas"})


REGISTER = SharedObject(
    "register",
    _METHODS,
    (None,),
    apply_register_operation,
    _is_read_only_register_operation,
    guess=rank_register_operations,
    outgrown=_is_read_unreachable_by_appends,
)
"""One value, with ``read``, ``write(v)``, ``append(text)`` and ``cas((expected, new))``, which
returns whether it wrote."""

KEY_VALUE = SharedObject(
    "key-value store",
    _METHODS,
    (None,),
    apply_register_operation,
    _is_read_only_register_operation,
    by_key=True,
    guess=rank_register_operations,
    outgrown=_is_read_unreachable_by_appends,
)
"""A register for each key."""


QUEUE = SharedObject(
    "queue",
    frozenset({"enqueue", "dequeue"}),
    (),
    _apply_queue_operation,
    _is_read_only_queue_operation,
    by_key=True,
    guess=rank_queue_operations,
    outgrown=_is_dequeue_impossible,
)
"""A FIFO queue, with ``enqueue(v)`` and ``dequeue``, which returns None if the queue is empty. With
keys, there is one queue per key."""

MUTEX = SharedObject(
    "mutex", frozenset({"acquire", "release"}), ("free",), _apply_mutex_operation, by_key=True
)
"""A lock that any client may release, as in Knossos."""

COUNTER = SharedObject(
    "counter",
    frozenset({"add", "read"}),
    (0,),
    _apply_counter_operation,
    _is_read_only_register_operation,
    by_key=True,
)
"""An integer, with ``add(n)`` and ``read``. A read of nothing counts as 0."""

SET = SharedObject(
    "set",
    frozenset({"add", "read"}),
    frozenset(),
    apply_set_operation,
    _is_read_only_register_operation,
    by_key=True,
    specialise=lambda ops, _: precompute_addition_order(ops),
    describe=format_set_state,
)
"""A grow-only set (:mod:`.grow_only_set`)."""

TRANSACTIONS = SharedObject(
    "transactional store",
    frozenset({"txn"}),
    (None, frozenset()),
    transactions.apply_transaction,
    transactions.is_read_only,
    by_key=True,
    specialise=lambda ops, initial: transactions.encode_values_as_numbers(ops, initial[0]),
    describe=transactions.format_keys_used_by_transaction,
)
"""Registers and lists under transactions (:mod:`.transactions`). An operation's own key, which
``jepsen.independent`` gives it, selects a whole store."""

OBJECTS: Mapping[str, SharedObject] = {
    "register": REGISTER,
    "kv": KEY_VALUE,
    "queue": QUEUE,
    "mutex": MUTEX,
    "set": SET,
    "counter": COUNTER,
    "txn": TRANSACTIONS,
}
"""The objects by their names on the command line."""


def detect_object_type(names: Iterable[str], ops: Iterable[Operation]) -> SharedObject:
    """Return the object that has operations of all these names. Whether ``add`` belongs to a set or
    a counter shows in the results of the reads. **Errors** UnknownOperation."""
    used = frozenset(names)
    for shared in (KEY_VALUE, QUEUE, MUTEX, SET, TRANSACTIONS):
        if used <= shared.names:
            counts = shared is SET and any(type(op.result) is int for op in ops)
            return COUNTER if counts else shared
    known = "; ".join(f"{x}: {', '.join(sorted(OBJECTS[x].names))}" for x in list(OBJECTS)[1:])
    raise UnknownOperation(
        f"no object has the operations {', '.join(sorted(used))}; the objects are {known}"
    )


def copy_object_with_initial_value(shared: SharedObject, value: Value) -> SharedObject:
    """Return the object whose keys start with this value. **Errors** ValueError."""
    if shared.step is apply_register_operation or (shared is COUNTER and type(value) is int):
        return replace(shared, initial=(value,))
    if shared is TRANSACTIONS:
        return replace(shared, initial=(value, frozenset()))
    raise ValueError(f"a {shared.name} cannot start with {format_value(value)}")
