"""The sequential specification of a grow-only set, with ``add(element)`` and ``read``.

**Pruning** If no element is added twice, the order of the additions need not be searched for. An
element that a smaller read contains was added before one that only a larger read contains. The
additions between two reads commute, so they may take effect in the order of their responses.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Hashable, Sequence

from .operation import Operation
from .values import SetValue, Value, equality_key, format_value

__all__ = [
    "apply_set_operation",
    "elements_if_collection",
    "format_set_state",
    "precompute_addition_order",
]

MOST_SHOWN = 8


def elements_if_collection(value: Value) -> tuple[Value, ...] | None:
    """Return the elements of a set or a list, or None for any other value."""
    if isinstance(value, SetValue):
        return value.elements
    return () if value is None else value if isinstance(value, tuple) else None


def _elements_seen_by_read(op: Operation) -> frozenset[Hashable] | None:
    """Return what a read saw; None if it has an element twice, which no set has."""
    elements = elements_if_collection(op.result) or ()
    found = frozenset(map(equality_key, elements))
    return found if len(found) == len(elements) else None


def apply_set_operation(state: frozenset[Hashable], op: Operation) -> frozenset[Hashable] | None:
    """Apply an operation to a set, whose state holds the equality keys of its elements."""
    if op.name == "add":
        return state | {equality_key(op.argument)}
    return state if op.pending or _elements_seen_by_read(op) == state else None


def format_set_state(state: frozenset[Hashable], _: Operation) -> str:
    if len(state) > MOST_SHOWN:
        return f"{len(state):,} elements"
    return ", ".join(sorted(map(format_value, state))) or "nothing"


def precompute_addition_order(
    ops: Sequence[Operation],
) -> tuple[list[Operation], int, Callable[[int, Operation], int | None]] | None:
    """Fix the order of the additions, so that a state is the number that have taken effect."""
    adds = {equality_key(op.argument): op for op in ops if op.name == "add"}
    if len(adds) < sum(op.name == "add" for op in ops):
        return None
    reads = [op for op in ops if op.name == "read" and not op.pending]
    smallest: dict[Hashable, int] = {}
    """For each element: the first read that contains it, in the order of their sizes."""
    sizes: dict[int, int] = {}
    for n, read in enumerate(
        sorted(reads, key=lambda op: len(elements_if_collection(op.result) or ()))
    ):
        seen = _elements_seen_by_read(read)
        if seen is not None:
            smallest |= dict.fromkeys(seen - smallest.keys(), n)
            # A read is possible only if it has all the elements of the smaller ones.
            if len(smallest) == len(seen) and adds.keys() >= seen:
                sizes[read.called] = len(seen)
    needed = [x for x, op in adds.items() if x in smallest or not op.pending]
    needed.sort(key=lambda x: (smallest.get(x, sys.maxsize), adds[x].returned or sys.maxsize))
    places = {adds[x].called: place for place, x in enumerate(needed)}

    def step(count: int, op: Operation) -> int | None:
        if op.name == "add":
            return count + 1 if places[op.called] == count else None
        return count if sizes.get(op.called) == count else None

    return [*reads, *(adds[x] for x in needed)], 0, step
