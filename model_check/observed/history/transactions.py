"""Transactions over registers and lists, as in Jepsen's ``rw-register`` and ``list-append``.

A history of transactions is strictly serializable if it is linearizable with the whole store as one
object (Herlihy and Wing 1990, section 3.3). An operation ``txn`` has a tuple of micro-operations
``(name, key, value)`` as its argument, with the names ``r``, ``w`` and ``append``. Its result is
the tuple of the values that its reads returned, or None if it has no read.

**Pruning** The longest read of a list gives the order of its appends (K. Kingsbury and P. Alvaro,
"Elle: Inferring Isolation Anomalies from Experimental Observations", VLDB 14(3), 2020). All values
that no read returns count as one, and a pending transaction whose writes nobody saw is left out.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Hashable, Iterator, Sequence
from enum import Enum
from typing import Any, cast

from .operation import Operation
from .values import Symbol, Value, equality_key, format_value, values_equal

__all__ = [
    "apply_transaction",
    "encode_values_as_numbers",
    "format_keys_used_by_transaction",
    "is_read_only",
    "parse_transaction",
]

NAMES = {"r": "r", "read": "r", "w": "w", "write": "w", "append": "append"}
CHUNK_KEYS = 64
"""A specialised state is split into chunks of this many keys, so that states share most memory."""

MicroOperation = tuple[str, Value, Value]
Store = tuple[Value, frozenset[tuple[Hashable, Hashable]]]
"""The value of keys that were never written, and the equality keys of the other keys and values."""
Codes = tuple[bytes, ...]


def parse_transaction(value: Value) -> tuple[tuple[MicroOperation, ...], Value]:
    """Split an event's value into an operation's argument and result. **Errors** ValueError."""
    if not isinstance(value, tuple):
        raise ValueError("a txn is a list of micro-operations, such as [append, KEY, VALUE]")
    steps, reads = list[MicroOperation](), list[Value]()
    for step in value:
        if not isinstance(step, tuple) or len(step) != 3:
            raise ValueError(f"{format_value(step)} is not a micro-operation [NAME, KEY, VALUE]")
        said = step[0].text.removeprefix(":") if isinstance(step[0], Symbol) else step[0]
        said = said.value if isinstance(said, Enum) else said
        if said not in NAMES:
            raise ValueError(f"a txn has no micro-operation {said}; it has r, w and append")
        if NAMES[said] == "r":
            reads.append(step[2])
        steps.append((NAMES[said], step[1], None if NAMES[said] == "r" else step[2]))
    return tuple(steps), tuple(reads) or None


def _micro_operations(op: Operation) -> Iterator[MicroOperation]:
    """Yield the micro-operations with the values that were read, omitting a pending one's reads."""
    results = iter(cast("tuple[Value, ...]", () if op.result is None else op.result))
    for name, key, value in cast("tuple[MicroOperation, ...]", op.argument):
        if name != "r":
            yield name, key, value
        elif not op.pending:
            yield name, key, next(results)


def is_read_only(op: Operation) -> bool:
    return all(name == "r" for name, _, _ in _micro_operations(op))


def apply_transaction(state: Store, op: Operation) -> Store | None:
    """Apply a transaction. A key without a value may be read as the empty list."""
    default, values = state[0], dict(state[1])
    for name, given, value in _micro_operations(op):
        key = equality_key(given)
        held = values.get(key, equality_key(default))
        if name == "w":
            values[key] = equality_key(value)
        elif name == "append":
            if not isinstance(held, tuple | None):
                return None
            values[key] = (*(held or ()), equality_key(value))
        elif not (values_equal(held, equality_key(value)) or (held is None and value == ())):
            return None
    return default, frozenset(values.items())


def format_keys_used_by_transaction(state: Store, op: Operation) -> str:
    """Describe the keys that the transaction uses."""
    values = dict(state[1])
    keys = dict.fromkeys(equality_key(key) for _, key, _ in _micro_operations(op))
    return ", ".join(f"{format_value(k)}: {format_value(values.get(k, state[0]))}" for k in keys)


def encode_values_as_numbers(
    ops: Sequence[Operation], default: Value
) -> tuple[list[Operation], Codes, Callable[[Codes, Operation], Codes | None]] | None:
    """Represent each key's value by a number: for a list its length, for a register the number of a
    value that is read. Return None unless each key is plainly one or the other."""
    reads: defaultdict[Hashable, list[Hashable]] = defaultdict(list)
    used: defaultdict[str, dict[Hashable, None]] = defaultdict(dict)
    for op in ops:
        for name, key, value in _micro_operations(op):
            used[name][equality_key(key)] = None
            if name == "r":
                reads[equality_key(key)].append(equality_key(value))
    if used["append"] and (default is not None or used["append"].keys() & used["w"].keys()):
        return None
    longest = {
        key: max((x for x in reads[key] if isinstance(x, tuple)), key=len, default=())
        for key in used["append"]
    }
    appended = {
        key: {x for read in reads[key] if isinstance(read, tuple) for x in read} for key in longest
    }
    numbers = {
        key: {x: n for n, x in enumerate(dict.fromkeys([equality_key(default), *reads[key]]))}
        for key in used["r"] | used["w"]
        if key not in longest
    }
    for known in numbers.values():
        if () in known:
            known.setdefault(None, len(known))
    places = {key: divmod(n, CHUNK_KEYS) for n, key in enumerate([*longest, *numbers])}

    def compile_step(name: str, key: Hashable, value: Hashable) -> tuple[str, int, int, Any]:
        """Give a read the numbers that it accepts, a write its number, an append its list."""
        detail: object
        if name == "append":
            detail = value, longest[key]
        elif name == "w":
            detail = numbers[key].get(value, len(numbers[key]))
        elif key in numbers:
            detail = [numbers[key][x] for x in ([value, None] if value == () else [value])]
        else:
            read = () if value is None else value
            fits = isinstance(read, tuple) and longest[key][: len(read)] == read
            detail = [len(cast("tuple[object, ...]", read))] if fits else []
        return name, *places[key], detail

    programs: dict[int, list[tuple[str, int, int, Any]]] = {}
    for op in ops:
        steps = [(name, equality_key(k), equality_key(x)) for name, k, x in _micro_operations(op)]
        if not op.pending or any(
            x in (appended if k in longest else numbers)[k] for _, k, x in steps
        ):
            programs[op.called] = [compile_step(*x) for x in steps]

    def step(state: Codes, op: Operation) -> Codes | None:
        changed: dict[int, memoryview] = {}
        for name, chunk, place, detail in programs[op.called]:
            if chunk not in changed:
                changed[chunk] = memoryview(bytearray(state[chunk])).cast("I")
            codes = changed[chunk]
            if name == "w":
                codes[place] = detail
            elif name == "append":
                value, order = detail
                if codes[place] < len(order) and order[codes[place]] != value:
                    return None
                codes[place] = min(codes[place], len(order)) + 1
            elif codes[place] not in detail:
                return None
        after = list(state)
        for chunk, codes in changed.items():
            after[chunk] = codes.tobytes()
        return tuple(after)

    initial = (bytes(4 * CHUNK_KEYS),) * (len(places) // CHUNK_KEYS + 1)
    return [op for op in ops if op.called in programs], initial, step
